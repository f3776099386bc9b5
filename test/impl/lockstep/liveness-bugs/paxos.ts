import { createPaxosPlan } from "../../../../impl/consensus/paxos/conformance/paxos-plan.mapping.ts";
import { paxos } from "../../../../impl/consensus/paxos/paxos.ts";
import { AFTER_A_CRASH, firingOnce, type LivenessBug, withFixedQuorum } from "../liveness-bug.ts";

export const livenessBugs: Readonly<Record<string, LivenessBug>> = {
  "a proposer retries only once": {
    plan: createPaxosPlan(firingOnce(paxos, "retry")),
    report: /waiting for the reply|has not finished its ballot/,
  },
  "a proposer counts the promises of one fixed majority": {
    plan: createPaxosPlan(withFixedQuorum(paxos, "Promise")),
    alsoDiverges: true,
    report: AFTER_A_CRASH,
  },
};
