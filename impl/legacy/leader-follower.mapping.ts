// Maps the nodes' disks and the clients' replies to
// specs/replication/leader-follower/high-water-mark.ts, for runs in which the first leader stays.
// Writes are numbered by their order in its log.

import type { Instance, Mapping } from "../../specs/language/index.ts";
import type { leaderFollower as specOf } from "../../specs/replication/leader-follower/high-water-mark.ts";
import { diskSteps, durableStates } from "../kit/conformance/on-disk.mapping.ts";
import type { RuntimeTypes } from "../kit/create-core.ts";
import { requestKey } from "../kit/log/sessions.ts";
import { leaderFollower } from "../replication/leader-follower/leader-follower.ts";
import type { LeaderFollowerState } from "../replication/leader-follower/schema.ts";
import type { Cluster, ClusterEvent } from "../runtime/cluster.ts";
import { keyValue } from "../storage/key-value/key-value.ts";

const store = leaderFollower(keyValue);

type Spec = ReturnType<typeof specOf>;
type Types = RuntimeTypes<typeof store.schema, LeaderFollowerState>;

export const leaderFollowerMapping = (
  { spec }: Instance<Spec>,
  nodes: readonly string[],
): Mapping<Spec, Cluster<Types>, ClusterEvent<Types>> => {
  const ids = spec.state.replica.keys.values;
  const statesOf = durableStates(store, nodes);
  return {
    view: (cluster) => {
      // A request that was forwarded twice can have two entries. The second has no effect.
      const logs = statesOf(cluster).map(({ log }) => [
        ...new Set(log.entries.flatMap(({ request }) => request ?? []).map(requestKey)),
      ]);
      const numberOf = (request: string) => 1 + logs[0].indexOf(request);
      return {
        replica: (id) => ({
          up: true,
          following: true,
          // By default the spec truncates logs by epoch. It then needs no mark, and leaves it at 0.
          highWaterMark: 0,
          log: logs[ids.indexOf(id)].map((request) => ({ epoch: 1, write: numberOf(request) })),
        }),
        leader: ids[0],
        epoch: 1,
        client: {
          sent: logs[0].length,
          acknowledged: cluster.replies.map(requestKey).map(numberOf),
        },
      };
    },
    actions: diskSteps,
    hidden: ["leaderAppends", "leaderAcknowledges", "followerCopies"],
    maxHidden: 3,
  };
};
