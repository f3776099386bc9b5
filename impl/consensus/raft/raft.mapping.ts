/**
 * The nodes of Raft, seen as specs/consensus/raft/ in coarse steps: who leads in which term, what stands in the logs, and what is
 * committed. A leader's first entry, which has no command, is one more request of a client to the spec.
 *
 * A leader sends its entries while it writes them, and the spec has them on disk at once: so a leader's log is what it has in memory.
 * In coarse steps nothing is on its way, so that a leader that crashes, or is replaced while others still hear it, is beyond the spec.
 */
import type { raft as specOf } from "../../../specs/consensus/raft/raft.ts";
import { type Instance, type Mapping, unobserved } from "../../../specs/language/index.ts";
import type { RuntimeTypes } from "../../kit/create-core.ts";
import type { Entry } from "../../kit/log/log.ts";
import type { Schema } from "../../kit/schema.ts";
import type { Cluster, ClusterActionName, ClusterEvent } from "../../runtime/cluster.ts";
import type { NodeId } from "../../runtime/core.ts";
import type { RaftState } from "./state.ts";

type Spec = ReturnType<typeof specOf>;
type Types = RuntimeTypes<Schema, RaftState>;

interface Fields {
  readonly value: { readonly values: readonly unknown[] };
}

/** `sessions` are the clients, each with one request; its value is the one after that of entries without a command. */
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
    // What the spec does meanwhile is hidden: it follows from what is seen.
    const step = () => "stutter" as const;
    const steps: Record<ClusterActionName, typeof step> = {
      ...{ request: step, deliver: step, lose: step, duplicate: step, timer: step },
      ...{ choice: step, sync: step, crash: step, restart: step },
    };
    const server = (cluster: Cluster<Types>, node: NodeId) => {
      const { core, disk } = cluster.nodes[node];
      const state = core?.state;
      const isLeader = state?.role === "leader";
      // What a follower is still writing can be lost, and nobody was told of it.
      const isSeen = state !== undefined && (isLeader || disk.pending.length === 0);
      return {
        ...{
          votedFor: unobserved,
          votesGranted: unobserved,
          nextIndex: unobserved,
          matchIndex: unobserved,
        },
        currentTerm: isLeader ? state.currentTerm : unobserved,
        role: isLeader ? "leader" : unobserved,
        log: isSeen ? state.log.entries.map(entryOf) : unobserved,
        commitIndex: isSeen ? state.commitIndex : unobserved,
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
