import { expect, test } from "vitest";
import { runSetup } from "../../../checker/testing/protocol/plan-run.ts";
import { lockstepCases } from "./protocols/index.ts";
import { expectConformingRun, listRuns } from "./runs.ts";

test.each(lockstepCases)(
  "%s conforms to its spec in a short run of each setup",
  (_, { plan, spec, shortRunSteps = 1_000 }) => {
    let conformingSubjects = 0;
    for (const { seed, setupName, nodes, setup, isLastOfRound } of listRuns(plan)) {
      const run = runSetup(setup, { seed }, { maxSteps: shortRunSteps });
      expectConformingRun(run, `${setupName}, ${nodes} nodes, seed ${seed}`);
      expect(setup.instance.spec.name).toBe(spec);
      conformingSubjects += run.reports.filter(
        ({ outcome }) => outcome.verdict === "conforms",
      ).length;
      if (isLastOfRound) break;
    }
    expect(conformingSubjects).toBeGreaterThan(0);
  },
);
