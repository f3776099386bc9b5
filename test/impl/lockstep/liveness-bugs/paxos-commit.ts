import { createPaxosCommitPlan } from "../../../../impl/commit/paxos-commit/conformance/paxos-commit-plan.mapping.ts";
import { paxosCommit } from "../../../../impl/commit/paxos-commit/paxos-commit.ts";
import { mutate } from "../../../../impl/kit/protocol.ts";
import { AFTER_A_CRASH, type LivenessBug, withFixedQuorum } from "../liveness-bug.ts";

export const livenessBugs: Readonly<Record<string, LivenessBug>> = {
  "a restarted site does not wait for the outcome again": {
    plan: createPaxosCommitPlan(mutate(paxosCommit, { start: () => {} })),
    report: /has not decided/,
  },
  "a new leader counts the promises of one fixed majority": {
    plan: createPaxosCommitPlan(withFixedQuorum(paxosCommit, "Phase1b")),
    report: AFTER_A_CRASH,
  },
};
