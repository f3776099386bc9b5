// The disks of the nodes and what clients were told, seen as specs/replication/high-water-mark.ts while the first leader stays. The
// writes are numbered as in its log.

import type { Instance, Mapping } from "../../../specs/language/index.ts";
import type { leaderFollower as specOf } from "../../../specs/replication/high-water-mark.ts";
import type { Words } from "../../kit/core-of.ts";
import { nameOf } from "../../kit/log/answers.ts";
import { diskSteps, onDisks } from "../../kit/on-disk.mapping.ts";
import type { Cluster, Event } from "../../runtime/cluster.ts";
import { keyValue } from "../../services/key-value/key-value.ts";
import { leaderFollower } from "./leader-follower.ts";
import type { LeaderFollowerState } from "./words.ts";

const store = leaderFollower(keyValue);

type Spec = ReturnType<typeof specOf>;
type Types = Words<typeof store.schema, LeaderFollowerState>;

export const leaderFollowerMapping = (
  { spec }: Instance<Spec>,
  nodes: readonly string[],
): Mapping<Spec, Cluster<Types>, Event<Types>> => {
  const ids = spec.state.replica.keys.values;
  const statesOf = onDisks(store, nodes);
  return {
    view: (cluster) => {
      // A request that was passed on twice can have two entries. The second does nothing.
      const logs = statesOf(cluster).map(({ log }) => [
        ...new Set(log.entries.flatMap(({ request }) => request ?? []).map(nameOf)),
      ]);
      const numberOf = (request: string) => 1 + logs[0].indexOf(request);
      return {
        replica: (id) => ({
          up: true,
          following: true,
          highWaterMark: 0,
          log: logs[ids.indexOf(id)].map((request) => ({ epoch: 1, write: numberOf(request) })),
        }),
        leader: ids[0],
        epoch: 1,
        client: { sent: logs[0].length, acknowledged: cluster.replies.map(nameOf).map(numberOf) },
      };
    },
    actions: diskSteps,
    hidden: ["leaderAppends", "leaderAcknowledges", "followerCopies"],
    maxHidden: 3,
  };
};
