// Tests single runs among those that `quorate conform NAME --simulate` takes by default.
import { expect, test } from "vitest";
import { conformancePlans } from "../../../checker/cli/conformance-plans.ts";
import { planText } from "../../../checker/report/plan-text.ts";
import { createSimulation, createSwarmSource } from "../../../checker/testing/protocol/plan-run.ts";
import { PlanRunner } from "../../../checker/testing/protocol/plan-runner.ts";
import { encodeRun } from "../../../checker/testing/protocol/replay-code.ts";
import { runPlan } from "../../../checker/testing/protocol/run-plan.ts";
import { createMultiPaxosPlan } from "../../../impl/consensus/multi-paxos/conformance/multi-paxos-plan.mapping.ts";
import { createRaftPlan } from "../../../impl/consensus/raft/conformance/raft-plan.mapping.ts";
import type { ConformancePlan } from "../../../impl/kit/conformance/conformance-plan.mapping.ts";
import { simulate } from "../../../impl/runtime/simulator/simulate.ts";
import { runWithTinyLimits } from "../../../impl/runtime/simulator/tiny-limits.ts";
import { profileBugs } from "./protocols/profile-bugs.ts";
import { skipAudits } from "./runs.ts";

/** A run that is stuck takes steps until its time is over. */
const HEALING_MS = 5_000;

const withShortWait = (plan: ConformancePlan, name: string): ConformancePlan => ({
  ...plan,
  setups: {
    [name]: (nodes) => {
      const setup = skipAudits(plan.setups[name](nodes));
      return {
        ...setup,
        simulation: (...args) => ({ healing: HEALING_MS, ...setup.simulation(...args) }),
      };
    },
  },
});

test.each(Object.entries(profileBugs))(
  "a default run fails if %s",
  async (_, { plan, knownSeed, report }) => {
    const runner = new PlanRunner(plan, {});
    const runs = Array.from({ length: runner.maxRuns }, (_, index) => runner.describe(index));
    for (const run of [...runs.slice(knownSeed), ...runs.slice(0, knownSeed)]) {
      // A replay is not shrunk.
      const result = await runPlan(withShortWait(plan, run.setup), { replay: encodeRun(run) });
      if (result.failed) return expect(planText(result)).toMatch(report);
    }
    expect.fail("All default runs conform.");
  },
);

// These setups now have a `tolerance`. The numbers of steps are those of release 0.5.0. Raft's
// is that of 0.6.0 and leader-follower's of 0.7.0, for runs that later corrections do not affect.
test.each([
  ["raft", "membership changes", 1203],
  ["quorum-store", "independent quorums", 1934],
  ["sloppy-quorum", "sloppy", 657],
  ["gossip", "rumours and anti-entropy", 793],
  ["leader-follower", "supervised", 5264],
  ["database", "real client, snapshot", 3816],
])('a replay code of format 4 keeps its run of %s, "%s"', async (name, setup, steps) => {
  const seed = { raft: 1, "leader-follower": 0 }[name] ?? 3;
  const replay = encodeRun({ setup, nodes: 3, source: { seed, profile: seed } });
  const plan = withShortWait(await conformancePlans[name](), setup);
  expect(await runPlan(plan, { replay })).toMatchObject({ verdict: "conforms", steps });
});

test("the clients of Raft leave a removed member that turns their requests away", () => {
  const source = createSwarmSource(19);
  const simulation = createSimulation(createRaftPlan().setups.supervised(3), source);
  expect(simulate(simulation, source).failure).toBeUndefined();
});

test("Multi-Paxos ends a transfer that would expire between two offers of the snapshot", () => {
  const source = { ...createSwarmSource(159), profile: 159 };
  const setup = createMultiPaxosPlan().setups.supervised(3);
  const run = runWithTinyLimits(159, () => simulate(createSimulation(setup, source), source));
  expect(run.failure).toBeUndefined();
});
