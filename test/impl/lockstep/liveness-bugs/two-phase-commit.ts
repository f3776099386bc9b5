import { commit } from "../../../../impl/commit/two-phase-commit/commit.ts";
import { createTwoPhaseCommitPlan } from "../../../../impl/commit/two-phase-commit/conformance/two-phase-commit-plan.mapping.ts";
import { type LivenessBug, skippingTimer } from "../liveness-bug.ts";

export const livenessBugs: Readonly<Record<string, LivenessBug>> = {
  "a store in doubt never asks for the outcome": {
    plan: createTwoPhaseCommitPlan(
      skippingTimer(commit, "transaction", ({ state }) => state.role === "participant"),
    ),
    report: /is in doubt about transaction/,
  },
};
