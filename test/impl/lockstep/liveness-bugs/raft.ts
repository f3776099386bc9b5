import { createRaftPlan } from "../../../../impl/consensus/raft/conformance/raft-plan.mapping.ts";
import { raft } from "../../../../impl/consensus/raft/raft.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import {
  AFTER_A_CRASH,
  ignoringHeartbeatField,
  type LivenessBug,
  trustingTheLeader,
} from "../liveness-bug.ts";

export const livenessBugs: Readonly<Record<string, LivenessBug>> = {
  "followers never replace their leader": {
    plan: createRaftPlan(trustingTheLeader(raft(keyValue))),
    report: AFTER_A_CRASH,
  },
  "a follower takes no commit index from a heartbeat": {
    plan: createRaftPlan(
      ignoringHeartbeatField(raft(keyValue), "AppendEntriesRequest", "commitIndex"),
    ),
    alsoDiverges: true,
    report: /has not committed all of the leader's log/,
  },
};
