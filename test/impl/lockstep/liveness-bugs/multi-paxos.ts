import { createMultiPaxosPlan } from "../../../../impl/consensus/multi-paxos/conformance/multi-paxos-plan.mapping.ts";
import { multiPaxos } from "../../../../impl/consensus/multi-paxos/multi-paxos.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import {
  AFTER_A_CRASH,
  ignoringMessages,
  type LivenessBug,
  withFixedQuorum,
} from "../liveness-bug.ts";

export const livenessBugs: Readonly<Record<string, LivenessBug>> = {
  "a leader counts the votes of one fixed majority": {
    plan: createMultiPaxosPlan(withFixedQuorum(multiPaxos(keyValue), "Accepted")),
    report: AFTER_A_CRASH,
  },
  "a follower never catches up on slots that it has missed": {
    plan: createMultiPaxosPlan(ignoringMessages(multiPaxos(keyValue), "Behind")),
    report: /has not executed all that the leader has/,
  },
};
