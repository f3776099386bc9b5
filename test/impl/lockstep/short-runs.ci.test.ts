// Lockstep means simulating a cluster with faults, and comparing each step with the spec. A
// protocol's plan lists its setups, which are the kinds of run to simulate. Each setup gets a plain
// run and a swarm run, and each cluster size gets at least one run.
import { expect, test } from "vitest";
import { runSetup } from "../../../checker/testing/protocol/plan-run.ts";
import { isLarge } from "../../large.ts";
import { lockstepCases } from "./protocols/cases.ts";
import { sloppyQuorumCase } from "./protocols/sloppy-quorum.ts";
import { expectConformingRun, listAllSizes, listMixedRuns } from "./runs.ts";

test.each(lockstepCases)(
  "%s conforms to its spec in a short run of each setup",
  (_, { plan, spec, shortRunSteps = isLarge ? 1_000 : 400 }) => {
    expect(plan.swarm).toBe(true);
    let conformingSubjects = 0;
    const runs = Math.max(2 * Object.keys(plan.setups).length, listAllSizes(plan).length);
    for (const { setup, source, label } of listMixedRuns(plan, runs)) {
      const run = runSetup(setup, source, { maxSteps: shortRunSteps });
      expectConformingRun(run, label);
      // Quorums that need not overlap are not linearizable, so their invariants do not hold.
      if (!label.includes("quorums of any size")) expect(setup.invariants).toBeTruthy();
      expect(setup.instance.spec.name).toBe(spec);
      conformingSubjects += run.reports.filter(
        ({ outcome }) => outcome.verdict === "conforms",
      ).length;
    }
    // A subject is what one copy of the spec follows, such as a key. Without any, nothing was
    // compared.
    expect(conformingSubjects).toBeGreaterThan(0);
  },
);

test("sloppy-quorum conforms when a single node runs both phases of a write in one step", () => {
  const setup = sloppyQuorumCase.plan.setups["two data centres"](1);
  expectConformingRun(runSetup(setup, { seed: 11, swarm: 11 }), "swarm run 11");
});
