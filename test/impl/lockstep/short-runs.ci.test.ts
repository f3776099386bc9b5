// Lockstep means simulating a cluster with faults, and comparing each step with the spec. A
// protocol's plan lists its setups, which are the kinds of run to simulate. A round runs each setup
// with 3 and with 5 nodes.
import { expect, test } from "vitest";
import { runSetup } from "../../../checker/testing/protocol/plan-run.ts";
import { lockstepCases } from "./protocols/cases.ts";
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
    // A subject is what one copy of the spec follows, such as a key. Without any, nothing was
    // compared.
    expect(conformingSubjects).toBeGreaterThan(0);
  },
);
