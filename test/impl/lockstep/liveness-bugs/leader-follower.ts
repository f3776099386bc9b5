import { mutate } from "../../../../impl/kit/protocol.ts";
import { createLeaderFollowerPlan } from "../../../../impl/replication/leader-follower/conformance/leader-follower-plan.mapping.ts";
import { leaderFollower } from "../../../../impl/replication/leader-follower/leader-follower.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import type { Untyped } from "../../kit/machine/clusters.ts";
import {
  AFTER_A_CRASH,
  ignoringHeartbeatField,
  type LivenessBug,
  skippingTimer,
} from "../liveness-bug.ts";

const correctLeaderFollower: Untyped = leaderFollower(keyValue);

const alwaysSynchronous = mutate(correctLeaderFollower, {
  initial: (config: Untyped, self: string) =>
    correctLeaderFollower.initial({ ...config, mode: "sync" }, self),
});

export const livenessBugs: Readonly<Record<string, LivenessBug>> = {
  "a replica takes no commit index from a heartbeat": {
    plan: createLeaderFollowerPlan(
      ignoringHeartbeatField(leaderFollower(keyValue), "Append", "committed"),
    ),
    report: /has not committed all of the leader's log/,
  },
  "a semi-synchronous leader waits for every follower": {
    plan: createLeaderFollowerPlan(alwaysSynchronous),
    report: AFTER_A_CRASH,
  },
  "a failover waits for every replica": {
    plan: createLeaderFollowerPlan(
      skippingTimer(
        leaderFollower(keyValue),
        "claim",
        ({ state }) => state.claim?.appointed === null,
      ),
    ),
    report: AFTER_A_CRASH,
  },
  "a leader waits for every follower instead of a majority": {
    plan: createLeaderFollowerPlan(alwaysSynchronous),
    setup: "majority, with retries and snapshots",
    report: AFTER_A_CRASH,
  },
};
