// Compares each protocol with its spec in long random runs. These tests also write the protocol's
// row of docs/explanation/tables/conformance.md, so that the table says only what a test has shown.
//
// Lockstep means simulating a cluster with faults, and comparing each step with the spec. A
// protocol's plan lists its setups, which are the kinds of run to simulate. Ghosts are spec fields
// that only record history. A mapping either gives a `view` of the cluster as a spec state, or has
// its own `compare` function.
import { describe, expect, test } from "vitest";
import { getFollowedModel, getInitialStates } from "../../../checker/conform/followed-model.ts";
import { planText } from "../../../checker/report/plan-text.ts";
import { runSetup } from "../../../checker/testing/protocol/plan-run.ts";
import { runPlan } from "../../../checker/testing/protocol/run-plan.ts";
import type {
  ConformancePlan,
  ConformanceSetup,
} from "../../../impl/kit/conformance-plan.mapping.ts";
import { catalogue } from "../../../specs/index.ts";
import { expectGolden } from "../../golden.ts";
import { seedCount } from "../../large.ts";
import { isInstance } from "../../support/is-instance.ts";
import {
  areSameValues,
  findSafetyReads,
  getRootSchema,
  interceptFields,
  listRealFields,
} from "./fields.ts";
import { lockstepCases } from "./protocols/cases.ts";
import { listAllSizes, listRuns } from "./runs.ts";

/** The conformance table states this number. */
const MIN_STEPS = seedCount(50_000);
/** The runs continue up to this many steps while a rare action has not been taken. */
const MAX_STEPS = 1_000_000;
const MAX_RUNS_PER_FIELD = 30;
const MAX_STEPS_PER_OPTIONAL_FIELD = 1_000;
const MAX_REFERENCE_STEPS = 600;

describe.each(lockstepCases)("%s in lockstep", (name, lockstepCase) => {
  const { plan, spec, bugs, neverTaken = [], specOnlyFields = [] } = lockstepCase;
  const row: Record<string, unknown> = { name, spec, nodes: listAllSizes(plan) };

  test(`conforms to its spec for at least ${MIN_STEPS} steps`, async ({ annotate }) => {
    const actions = new Map<string, number>();
    const faults = new Set<string>();
    const listMissedActions = () =>
      [...actions.keys()].filter((action) => actions.get(action) === 0);
    // Each setup gets a plain run and a swarm run.
    const runs = 2 * Object.keys(plan.setups).length;
    let steps = 0;
    const needsMoreRuns = () =>
      steps < MIN_STEPS || (steps < MAX_STEPS && listMissedActions().length > neverTaken.length);
    for (let seed = 0; needsMoreRuns(); seed += runs) {
      for (const nodes of listAllSizes(plan)) {
        const result = await runPlan(plan, { nodes, runs, seed });
        if (result.verdict !== "conforms") expect.fail(planText(result));
        steps += result.steps;
        for (const [name, count] of Object.entries(result.actions))
          actions.set(name, (actions.get(name) ?? 0) + count);
        for (const [kind, count] of Object.entries(result.faults)) if (count > 0) faults.add(kind);
      }
    }
    const missed = listMissedActions();
    expect(missed.toSorted()).toEqual(neverTaken.toSorted());
    Object.assign(row, { faults: [...faults].sort(), actions: actions.size, neverTaken: missed });
    await annotate(`${steps} steps`);
  });

  test("compares every field that a safety property reads, except for ghosts", async () => {
    const protocol = catalogue.find((entry) => entry.protocol === spec);
    const instances = Object.values((await protocol?.load()) ?? {})
      .filter(isInstance)
      .filter((instance) => !instance.mutant && instance.spec.name === spec);
    const reads = new Set(instances.flatMap((instance) => [...findSafetyReads(instance)]));
    const fields = new Set<string>();
    for (const { setup, isLastOfRound } of listRuns(plan)) {
      const model = getFollowedModel(setup.instance, false);
      for (const field of listRealFields(getRootSchema(model))) fields.add(field);
      if (isLastOfRound) break;
    }
    for (const field of specOnlyFields) expect(fields.delete(field), field).toBe(true);
    const compared = [...fields].filter((field) => isCompared(plan, field, reads.has(field)));
    expect(reads.size).toBeGreaterThan(0);
    expect([...fields].filter((field) => reads.has(field) && !compared.includes(field))).toEqual(
      [],
    );
    row.compared = compared;
  });

  test("gives the same results as the reference engine", () => {
    const [bug] = Object.values(bugs);
    for (const subject of [plan, bug])
      for (const { seed, setup, isLastOfRound } of listRuns(subject)) {
        const [fast, slow] = (["lockstep", "reference"] as const).map((engine) => {
          const run = runSetup(setup, { seed }, { engine, maxSteps: MAX_REFERENCE_STEPS });
          const actions = run.reports.map((report) => report.actions);
          return { verdict: run.outcome.verdict, steps: run.statistics.events, actions };
        });
        expect(fast).toEqual(slow);
        if (isLastOfRound) break;
      }
  });

  // seeded-bugs.ci.test.ts shows that each of the listed bugs is detected.
  test("matches its row of the conformance table", ({ skip }) => {
    skip(!row.faults || !row.compared, "needs the tests above");
    expect(Object.keys(bugs).length).toBeGreaterThanOrEqual(5);
    const text = JSON.stringify(
      { ...row, bugs: Object.keys(bugs), notChecked: plan.notChecked },
      null,
      2,
    );
    expectGolden(`lockstep/${name}`, `${text}\n`);
  });
});

/**
 * A view is compared by the library. For `compare`, the test hides every change of the field: if
 * the field is compared, a run then diverges. That would not show in a number that is only a lower
 * bound for the code, so every second run overstates a number instead.
 */
const isCompared = (plan: ConformancePlan, field: string, isRequired: boolean): boolean => {
  for (const { seed, setup, isLastOfRound } of listRuns(plan)) {
    if (seed === MAX_RUNS_PER_FIELD) break;
    const model = getFollowedModel(setup.instance, false);
    const root = getRootSchema(model);
    const [initial] = getInitialStates(model);
    let [hasView, isHidden] = [false, false];
    const hideChanges = (spec: unknown) =>
      interceptFields(root, spec, initial, (name, value, first, schema) => {
        if (name !== field) return value;
        isHidden ||= !areSameValues(schema, value, first);
        const isOverstated =
          isRequired && seed % 2 === 1 && schema.kind === "range" && value !== first;
        return isOverstated ? Number(value) + 1 : first;
      });
    const mapping: ConformanceSetup["mapping"] = (subject) => {
      const real = setup.mapping(subject);
      hasView = !("compare" in real);
      if (!("compare" in real)) return real;
      const compare: typeof real.compare = (spec, ...rest) => {
        try {
          return [...real.compare(hideChanges(spec), ...rest)];
        } catch (error) {
          // The mapping used the hidden value to look up something that does not exist.
          if (isHidden) return [{ field, implementation: null, spec: null }];
          throw error;
        }
      };
      return { ...real, compare };
    };
    if (listRealFields(root).includes(field)) {
      const limit = isRequired ? {} : { maxSteps: MAX_STEPS_PER_OPTIONAL_FIELD };
      const { outcome, reports } = runSetup({ ...setup, mapping }, { seed }, limit);
      const isPart = (name: string) => name === field || name.startsWith(`${field}.`);
      if (hasView && reports.some(({ unseen }) => !unseen.some(isPart))) return true;
      if (isHidden && outcome.verdict === "diverges") return true;
    }
    if (isLastOfRound && (hasView || !isRequired)) break;
  }
  return false;
};
