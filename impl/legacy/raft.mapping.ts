/**
 * Maps a Raft cluster to the coarse steps of specs/consensus/raft/, for conformance tests. It
 * observes the leader and its term, the logs, and the commit indexes. A leader's first, empty entry
 * counts as one more client request.
 *
 * A leader sends entries while it still writes them, whereas the spec stores them at once. So a
 * leader's log is taken from memory. Coarse steps have no messages in flight, so they cannot
 * describe a leader that crashes, or that is replaced while others still hear from it. The mapping
 * in consensus/raft/conformance/raft-disk.mapping.ts has no such limits.
 */
import type { raft as specOf } from "../../specs/consensus/raft/variants/raft-variants.ts";
import { type Instance, type Mapping, unobserved } from "../../specs/language/index.ts";
import type { RaftState } from "../consensus/raft/state.ts";
import type { RuntimeTypes } from "../kit/create-core.ts";
import type { Entry } from "../kit/log/log.ts";
import type { Schema } from "../kit/schema.ts";
import type { Cluster, ClusterActionName, ClusterEvent } from "../runtime/cluster.ts";
import type { NodeId } from "../runtime/core.ts";

type Spec = ReturnType<typeof specOf>;
type Types = RuntimeTypes<Schema, RaftState>;

interface Fields {
  readonly value: { readonly values: readonly unknown[] };
}

/** `sessions` lists the clients, each with one request. Value 0 stands for empty entries. */
export const raftMapping =
  (nodes: readonly NodeId[], sessions: readonly string[]) =>
  ({ spec }: Instance<Spec>): Mapping<Spec, Cluster<Types>, ClusterEvent<Types>> => {
    const servers = spec.state.server.keys.values;
    const { of: entry } = spec.state.server.values.fields.log as unknown as {
      readonly of: { readonly fields: Fields };
    };
    const { values } = entry.fields.value;
    const valueOf = ({ request }: Entry) =>
      values[request === undefined ? 0 : sessions.indexOf(request.session) + 1];
    const entryOf = (entry: Entry) => ({ term: entry.term, value: valueOf(entry) });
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
    const server = (cluster: Cluster<Types>, node: NodeId) => {
      const { core, disk } = cluster.nodes[node];
      const state = core?.state;
      const isLeader = state?.role === "leader";
      // A follower's pending writes can still be lost, and have not been acknowledged.
      const isObserved = state !== undefined && (isLeader || disk.pending.length === 0);
      return {
        votedFor: unobserved,
        votesGranted: unobserved,
        nextIndex: unobserved,
        matchIndex: unobserved,
        currentTerm: isLeader ? state.currentTerm : unobserved,
        role: isLeader ? "leader" : unobserved,
        log: isObserved ? state.log.entries.map(entryOf) : unobserved,
        commitIndex: isObserved ? state.commitIndex : unobserved,
      };
    };
    return {
      view: (cluster: Cluster<Types>) => ({
        server: (id: (typeof servers)[number]) => server(cluster, nodes[servers.indexOf(id)]),
        network: unobserved,
        history: unobserved,
      }),
      actions: steps,
      hidden: [
        "elect",
        "replicate",
        "clientRequest",
        "advanceCommitIndex",
        ...(spec.actions.restart.when === false ? [] : ["restart"]),
      ],
      maxHidden: 3,
    } as unknown as Mapping<Spec, Cluster<Types>, ClusterEvent<Types>>;
  };
