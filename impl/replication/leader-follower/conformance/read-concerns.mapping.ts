// Maps a run with one write to specs/replication/consistency-levels/read-concerns.ts. It observes
// which disks hold the write, and the clients' replies. An election takes many steps here but one
// in the spec, so the leader and the commit point are inferred.
import {
  type Id,
  type Instance,
  type Mapping,
  unobserved,
} from "../../../../specs/language/index.ts";
import type { readConcerns } from "../../../../specs/replication/consistency-levels/read-concerns.ts";
import { diskSteps, durableStates } from "../../../kit/conformance/on-disk.mapping.ts";
import type { RuntimeTypes } from "../../../kit/create-core.ts";
import type { RequestId } from "../../../kit/protocol.ts";
import type { Cluster, ClusterEvent } from "../../../runtime/cluster.ts";
import { keyValue } from "../../../storage/key-value/key-value.ts";
import { viewClients } from "../../conformance/planned-clients.mapping.ts";
import { leaderFollower } from "../leader-follower.ts";
import type { LeaderFollowerState } from "../schema.ts";

const store = leaderFollower(keyValue);

type Spec = ReturnType<typeof readConcerns>;
type Types = RuntimeTypes<typeof store.schema, LeaderFollowerState>;

export const readConcernsMapping = (
  { spec }: Instance<Spec>,
  {
    nodes,
    requests,
  }: { readonly nodes: readonly string[]; readonly requests: readonly RequestId[] },
): Mapping<Spec, Cluster<Types>, ClusterEvent<Types>> => {
  const ids = spec.state.member.keys.values;
  const requestOf = (op: Id<"operation">) => requests[spec.state.operation.keys.values.indexOf(op)];
  const statesOf = durableStates(store, nodes);
  return {
    view: (cluster) => {
      const states = statesOf(cluster);
      const isFirstEpoch = ![...cluster.requests, ...cluster.replies].some(
        ({ command }) => command.type === "promote",
      );
      return {
        member: (id) => {
          const { log, answered } = states[ids.indexOf(id)];
          const hasWrite =
            requests[0].session in answered ||
            log.entries.some(({ command }) => command?.type === "put");
          return {
            value: hasWrite ? "new" : "old",
            epoch: isFirstEpoch ? 1 : unobserved,
            leads: unobserved,
            committed: unobserved,
          };
        },
        ...viewClients(cluster, requestOf),
      };
    },
    actions: {
      ...diskSteps,
      // Try the read at request time, because the value may change before the reply is sent.
      request: ({ command }) => (command.type === "get" ? ["clientReads", "stutter"] : "stutter"),
      sync: () => ["clientWrites", "stutter"],
    },
    hidden: [
      "clientIsAcknowledged",
      "clientReads",
      "memberFollows",
      "leaderCommits",
      "memberIsElected",
    ],
    maxHidden: 5,
  };
};
