import { expect, test } from "vitest";
import { runPlan } from "../../../../checker/testing/protocol/run-plan.ts";
import { createThreePhaseCommitPlan } from "../../../../impl/commit/three-phase-commit/conformance/three-phase-commit-plan.mapping.ts";

test("the plan lets a site wait that restarted without a record, while all others are dead", async () => {
  const { verdict } = await runPlan(createThreePhaseCommitPlan(), { seed: 50_007, runs: 1 });
  expect(verdict).toBe("conforms");
});
