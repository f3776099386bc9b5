// Replays, for each seeded bug, a recorded run in which the implementation diverges from its spec.
// A change to a protocol or to the simulator changes what a seed does. Run this file with
// UPDATE_GOLDEN=1 to replace the runs that no longer diverge, and add `-t NAME` for one protocol.
//
// Lockstep means simulating a cluster with faults, and comparing each step with the spec. A
// protocol's plan lists its setups, which are the kinds of run to simulate.
import { isDeepStrictEqual } from "node:util";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Untyped } from "../../../checker/model/schema/schema.ts";
import { runSetup, type SetupRunOptions } from "../../../checker/testing/protocol/plan-run.ts";
import { buildSetup } from "../../../checker/testing/protocol/plan-runner.ts";
import type {
  ConformancePlan,
  ConformanceSetup,
} from "../../../impl/kit/conformance/conformance-plan.mapping.ts";
import { expectGolden } from "../../golden.ts";
import { isLarge } from "../../large.ts";
import { sampleEvenly } from "../../support/sample-evenly.ts";
import { lockstepCases } from "./protocols/cases.ts";
import { planWithWrongReadResults } from "./protocols/raft.ts";
import { expectConformingRun, listAllSizes, listRuns, readRecord, skipAudits } from "./runs.ts";

interface RecordedRun {
  readonly setupName: string;
  readonly nodes: number;
  readonly seed: number;
  /** The seed of a swarm run's settings. */
  readonly swarm?: number | undefined;
  /** Whether a swarm run may replay old messages. */
  readonly replays?: true | undefined;
  /** The class of the divergence. "post-mismatch" means that the comparison of states found it. */
  readonly divergence: string;
}

const MAX_RUNS_PER_BUG = 300;
const UPDATE_HINT = "If the protocol has changed, search for a new run with UPDATE_GOLDEN=1";

const findDivergingRun = (
  bug: string,
  plan: ConformancePlan,
  earlier?: RecordedRun,
): RecordedRun => {
  if (earlier && earlier.setupName in plan.setups) {
    const { outcome } = replay(plan, earlier);
    if (outcome.verdict === "diverges") return { ...earlier, divergence: outcome.divergence.class };
  }
  for (const { seed, source, setupName, nodes, setup } of listRuns(plan)) {
    if (seed === MAX_RUNS_PER_BUG) break;
    const { outcome } = runSetup(setup, source);
    if (outcome.verdict === "diverges")
      return { setupName, nodes, ...source, divergence: outcome.divergence.class };
  }
  throw new Error(`None of ${MAX_RUNS_PER_BUG} runs detects the bug "${bug}".`);
};

/** The instances that the current protocol's runs have used. */
let usedInstances: ConformanceSetup["instance"][] = [];

/**
 * Bugs change the implementation, and not the spec. Runs that share an instance also share the work
 * of building its model.
 */
const reuseInstance = (setup: ConformanceSetup): ConformanceSetup => {
  const identify = ({ target, constants, options }: ConformanceSetup["instance"]) => [
    target,
    constants,
    options,
  ];
  const instance = usedInstances.find((used) =>
    isDeepStrictEqual(identify(used), identify(setup.instance)),
  );
  if (instance === undefined) usedInstances.push(setup.instance);
  return { ...setup, instance: instance ?? setup.instance };
};

const replay = (
  plan: ConformancePlan,
  { setupName, nodes, ...source }: RecordedRun,
  options?: SetupRunOptions,
) => runSetup(skipAudits(reuseInstance(buildSetup(plan, setupName, nodes))), source, options);

/** The mappings of these plans remember what they have read from frozen parts of a node's state. */
const CACHING_PLANS = ["two-phase-commit", "quorum-store"];

/** Turns those caches off, by letting no state look frozen during a comparison. */
const withoutCaches = (setup: ConformanceSetup): ConformanceSetup => ({
  ...setup,
  mapping: (subject) => {
    const mapping: Untyped = setup.mapping(subject);
    const compare = (...args: unknown[]) => {
      const { isFrozen } = Object;
      Object.isFrozen = () => false;
      try {
        return [...mapping.compare(...args)];
      } finally {
        Object.isFrozen = isFrozen;
      }
    };
    return { ...mapping, compare };
  },
});

/** Chooses the bugs whose runs are repeated with the correct implementation. */
const selectControls = (runs: Record<string, RecordedRun>): string[] => {
  const bugs = Object.keys(runs).sort((one, other) => runs[one].seed - runs[other].seed);
  if (process.env.UPDATE_GOLDEN) return bugs;
  // CI takes the highest seed, since short-runs.ci.test.ts has the low ones.
  return isLarge ? sampleEvenly(bugs, 2) : bugs.slice(-1);
};

describe.each(lockstepCases)("%s in lockstep", (name, { plan, bugs }) => {
  let recordedRuns: Record<string, RecordedRun>;
  const stepsToDivergence = new Map<string, number>();

  afterAll(() => {
    usedInstances = [];
  });

  beforeAll(() => {
    if (process.env.UPDATE_GOLDEN) {
      const runs = Object.entries(bugs).map(([bug, buggyPlan]) => [
        bug,
        findDivergingRun(bug, buggyPlan, readRecord(`lockstep-runs/${name}`)[bug]),
      ]);
      expectGolden(
        `lockstep-runs/${name}`,
        `${JSON.stringify(Object.fromEntries(runs), null, 2)}\n`,
      );
    }
    recordedRuns = readRecord(`lockstep-runs/${name}`);
    expect(Object.keys(recordedRuns), UPDATE_HINT).toEqual(Object.keys(bugs));
  });

  test.each(Object.keys(bugs))("diverges from its spec if %s", (bug) => {
    const { outcome, statistics } = replay(bugs[bug], recordedRuns[bug]);
    stepsToDivergence.set(bug, statistics.events);
    expect(outcome.verdict, UPDATE_HINT).toBe("diverges");
    expect(outcome, UPDATE_HINT).toHaveProperty("divergence.class", recordedRuns[bug].divergence);
  });

  if (CACHING_PLANS.includes(name))
    test("diverges in the same way without the caches of its mapping", () => {
      const compared = Object.keys(bugs).filter(
        (bug) => recordedRuns[bug].divergence === "post-mismatch",
      );
      for (const bug of isLarge ? compared : sampleEvenly(compared, 3)) {
        const { setupName, nodes, ...source } = recordedRuns[bug];
        const setup = skipAudits(reuseInstance(buildSetup(bugs[bug], setupName, nodes)));
        const { outcome } = runSetup(setup, source);
        expect(outcome, bug).toEqual(runSetup(withoutCaches(setup), source).outcome);
      }
    });

  test("conforms for as many steps of the same runs without a bug", () => {
    for (const bug of selectControls(recordedRuns)) {
      const steps = stepsToDivergence.get(bug);
      const run = replay(plan, recordedRuns[bug], steps ? { maxSteps: steps + 1 } : {});
      expectConformingRun(run, `the run in which ${bug}`);
    }
  });

  test("has the seeded bugs, sizes and limits that the conformance table lists", () => {
    const row = readRecord(`lockstep/${name}`);
    expect(
      [row.bugs, row.nodes, row.notChecked],
      "long-runs.large.test.ts writes this record",
    ).toEqual([Object.keys(bugs), listAllSizes(plan), plan.notChecked]);
  });
});

test("only the compare function of Raft's mapping detects a wrong result of a read", () => {
  const [{ setup, seed }] = listRuns(planWithWrongReadResults);
  expect(runSetup(setup, { seed }).outcome.verdict).toBe("diverges");

  const withoutCompare: ConformanceSetup = {
    ...setup,
    mapping: (subject) => ({ ...setup.mapping(subject), compare: () => [] }),
  };
  expect(runSetup(withoutCompare, { seed }).outcome.verdict).toBe("conforms");
});
