/**
 * Maps a Multi-Paxos cluster to specs/consensus/multi-paxos/multi-paxos.ts, for conformance tests.
 * Each node is both an acceptor and a replica. Only durable promises and votes count, since no
 * others have been sent. Messages are not observed.
 */
import type { multiPaxos as specOf } from "../../specs/consensus/multi-paxos/multi-paxos.ts";
import { type Instance, type Mapping, unobserved } from "../../specs/language/index.ts";
import type { Ballot } from "../consensus/ballot.ts";
import type { Entry, MultiPaxosState } from "../consensus/multi-paxos/schema.ts";
import type { RuntimeTypes } from "../kit/create-core.ts";
import type { Protocol } from "../kit/protocol.ts";
import type { Schema, Tagged } from "../kit/schema.ts";
import type { Cluster, ClusterActionName, ClusterEvent } from "../runtime/cluster.ts";
import type { NodeId } from "../runtime/core.ts";

type Spec = ReturnType<typeof specOf>;
type Types = RuntimeTypes<Schema, MultiPaxosState>;

/** `sessions` lists the clients, each with one request, in the order of the spec's commands. */
export const multiPaxosMapping =
  (
    protocol: Protocol<Schema, MultiPaxosState>,
    nodes: readonly NodeId[],
    sessions: readonly string[],
  ) =>
  ({ spec }: Instance<Spec>): Mapping<Spec, Cluster<Types>, ClusterEvent<Types>> => {
    const acceptors = spec.state.acceptor.keys.values;
    const replicas = spec.state.replica.keys.values;
    const { cmd } = spec.state.acceptor.values.fields.vote.values.fields as unknown as {
      cmd: { values: readonly unknown[] };
    };
    const commands = cmd.values.filter((value) => value !== null);
    const commandOf = ({ request }: Entry) =>
      request === undefined ? null : commands[sessions.indexOf(request.session)];
    const ballotOf = ({ round, leader }: Ballot) =>
      round === 0 ? -1 : (round - 1) * nodes.length + nodes.indexOf(leader);

    const durable = (cluster: Cluster<Types>, node: NodeId): MultiPaxosState => {
      const state = protocol.initial({ nodes }, node);
      const apply = protocol.apply as Readonly<
        Record<string, (state: MultiPaxosState, record: Tagged) => void>
      >;
      for (const record of cluster.nodes[node].disk.records) apply[record.type](state, record);
      return state;
    };
    const acceptor = (cluster: Cluster<Types>, node: NodeId) => {
      const { promised, votes } = durable(cluster, node);
      return {
        maxBal: ballotOf(promised),
        vote: (slot: number) =>
          slot in votes
            ? { bal: ballotOf(votes[slot].ballot), cmd: commandOf(votes[slot].entry) }
            : { bal: -1, cmd: null },
      };
    };
    const replica = (cluster: Cluster<Types>, node: NodeId) => {
      const state = cluster.nodes[node].core?.state;
      if (state === undefined) return { log: unobserved };
      return {
        log: Array.from({ length: state.executed }, (_, i) => commandOf(state.votes[i + 1].entry)),
      };
    };
    // All of the spec's steps are hidden. They are inferred from the observed states.
    const step = () => "stutter" as const;
    const steps: Record<ClusterActionName, typeof step> = {
      request: step,
      deliver: step,
      lose: step,
      duplicate: step,
      timer: step,
      choice: step,
      sync: step,
      crash: step,
      restart: step,
    };
    return {
      view: (cluster: Cluster<Types>) => ({
        acceptor: (id: (typeof acceptors)[number]) =>
          acceptor(cluster, nodes[acceptors.indexOf(id)]),
        replica: (id: (typeof replicas)[number]) => replica(cluster, nodes[replicas.indexOf(id)]),
        messages: unobserved,
      }),
      actions: steps,
      hidden: ["phase1a", "phase1b", "phase2a", "phase2b", "execute"],
      maxHidden: 3,
    } as unknown as Mapping<Spec, Cluster<Types>, ClusterEvent<Types>>;
  };
