import { createThreePhaseCommitPlan } from "../../../../impl/commit/three-phase-commit/conformance/three-phase-commit-plan.mapping.ts";
import { threePhaseCommit } from "../../../../impl/commit/three-phase-commit/three-phase-commit.ts";
import {
  AFTER_A_CRASH,
  ignoringMessages,
  type LivenessBug,
  skippingTimer,
} from "../liveness-bug.ts";

export const livenessBugs: Readonly<Record<string, LivenessBug>> = {
  "no site notices that another has crashed": {
    plan: createThreePhaseCommitPlan(skippingTimer(threePhaseCommit, "silence", () => true)),
    report: AFTER_A_CRASH,
  },
  "a restarted site does not ask for the outcome": {
    plan: createThreePhaseCommitPlan(ignoringMessages(threePhaseCommit, "Back")),
    report: /has not decided/,
  },
};
