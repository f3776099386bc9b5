// Checks liveness properties and fair refinements on the complete state graph.
//
// A counterexample is a lasso: a path to a cycle that is fair and violates the property.
// - labels.ts labels each edge with the fairness constraints (fairness.ts) that it falls under.
// - lasso.ts negates a property and builds the lasso. It uses fair-components.ts to find the
//   strongly connected components in which a fair run can stay forever.
// - abstract-fairness.ts turns the fairness of a refined spec into more liveness properties.
// - bounded-runs.ts decides what the check shows if bounds cut the search.
// - idle-steps.ts finds properties that hold only because fairness ignores self-loops.
// - stopped-time.ts uses the same graph to find forgotten deadlines.
// - fairness-advice.ts suggests fairness assumptions that would make a violated property hold.

import type { LivenessProperty, Model, Refinement } from "../../model/definition/model.ts";
import { hasLiveness } from "../../model/definition/model.ts";
import { formatValue } from "../../model/schema/format.ts";
import { toJson } from "../../model/semantics/json.ts";
import type { LivenessTable } from "../liveness-table.ts";
import type { Finding, ProgramMistake, Search } from "../search.ts";
import { AbstractFairness } from "./abstract-fairness.ts";
import { BoundedRuns, isCutByBounds } from "./bounded-runs.ts";
import { EnabledConstraints } from "./fairness.ts";
import {
  findFullyFairCounterexample,
  findJointFairness,
  findSufficientFairness,
  type PropertyCase,
} from "./fairness-advice.ts";
import { IdleSteps } from "./idle-steps.ts";
import { ArgumentLabels, StepLabels } from "./labels.ts";
import type { Cycle, Lasso } from "./lasso.ts";
import { findLasso } from "./lasso.ts";
import { checkDeadlines } from "./stopped-time.ts";

const STATES_BETWEEN_PAUSES = 256;

/** Yielded at each pause: the memory in use, and the violations so far, still without advice. */
export interface LivenessProgress {
  readonly bytes: number;
  readonly findings?: readonly Finding[];
}

export interface LivenessFindings {
  readonly findings: readonly Finding[];
  /** The `leadsTo` properties whose premise held in no state. */
  readonly premisesNeverHeld: readonly string[];
  /** Whether bounds cut the search, so that only the runs within them were checked. */
  readonly isBounded: boolean;
  /** The properties about which nothing is known, because every fair run leaves the bounds. */
  readonly undecided: readonly string[];
  /** Says which runs leave the bounds, and for which values of a `forEach`. */
  readonly undecidedReason?: string;
  /** Sentences to print beside the verdict. */
  readonly assumptions?: readonly string[];
  readonly mistake?: ProgramMistake;
}

/** A case of a property, with the fields that identify it in a finding. */
interface ReportedCase extends PropertyCase {
  /** The property's name, with the values of a `forEach`. */
  readonly title: string;
  readonly identity: Pick<Finding, "kind" | "property" | "choice" | "abstractFairness">;
}

/**
 * Checks the model's liveness on an exhausted search, yielding regularly so that the caller can
 * enforce limits.
 */
export function* checkLiveness(
  model: Model,
  search: Search,
): Generator<LivenessProgress, LivenessFindings> {
  const labels = new StepLabels(model);
  const builder = yield* search.buildGraph((action, args) => labels.intern(action, args));
  const graph = builder.build();
  const deadlines = checkDeadlines(model, search, graph, labels);
  const isBounded = isCutByBounds(model, search);
  if (!hasLiveness(model))
    return { ...deadlines, findings: [], premisesNeverHeld: [], isBounded, undecided: [] };
  const tables = search.evaluateLiveness();
  const fairness = labels.fairness();
  const enabled = new EnabledConstraints(graph, fairness);
  const idleSteps = new IdleSteps(graph, builder.buildSelfLoops(), fairness, enabled);
  const boundedRuns = isBounded ? new BoundedRuns(graph, fairness, enabled) : undefined;
  const assumptions = [...deadlines.assumptions];
  /** The titles of the undecided cases, by property. */
  const undecided = new Map<string, string[]>();
  const findings: Finding[] = [];
  /** For each finding, all cases of its property. */
  const casesOfFindings: (readonly ReportedCase[])[] = [];
  /** Reports only the first case that is violated. */
  function* checkCases(
    name: string,
    cases: readonly ReportedCase[],
    bytes: number,
  ): Generator<LivenessProgress> {
    const vacuous: string[] = [];
    const repeated = new Set<string>();
    for (const one of cases) {
      yield { bytes, findings };
      const table = one.getTable();
      const idleLabels = idleSteps.exist ? idleSteps.findRepeated(table) : [];
      const lasso =
        idleLabels === undefined ? undefined : findLasso(graph, fairness, table, enabled);
      if (lasso !== undefined) {
        findings.push(buildFinding(search, one, lasso, labels));
        casesOfFindings.push(cases);
        return;
      }
      for (const label of idleLabels ?? [])
        repeated.add(model.actions[labels.actionOf(label)].name);
      if (boundedRuns?.canDecide(table) === false) vacuous.push(one.title);
    }
    if (vacuous.length > 0 || (cases.length === 0 && boundedRuns?.exist === false))
      undecided.set(name, vacuous.length === cases.length ? [name] : [...new Set(vacuous)]);
    else if (repeated.size > 0)
      assumptions.push(
        `${name} holds only if ${[...repeated].join(", ")} cannot forever repeat a choice that changes nothing`,
      );
  }
  for (const name of distinctNames(model.liveness))
    yield* checkCases(name, listLivenessCases(model, tables, name), builder.bytes);
  /** The memory of the graph, and of the violated refinements, which the advice needs again. */
  let { bytes } = builder;
  for (const refinement of model.fairRefinements) {
    const { name } = refinement;
    // With `keepGoing`, the search may already have found a safety violation of this refinement.
    if (search.findings.some(({ property }) => property === name)) continue;
    const abstract = yield* mapStates(model, search, refinement, { bytes, findings });
    // `findLasso` copies the graph without the constraint's steps, so count the graph twice.
    yield* checkCases(
      name,
      listRefinementCases(abstract, name),
      bytes + builder.bytes + abstract.bytes,
    );
    if (findings.at(-1)?.property === name) bytes += abstract.bytes;
  }
  const advised =
    findings.length === 0
      ? []
      : yield* addAdvice(model, search, { bytes, findings }, casesOfFindings);
  const runs = boundedRuns?.exist ? "every fair run that waits for the goal" : "every fair run";
  return {
    ...deadlines,
    assumptions,
    findings: advised,
    premisesNeverHeld: findVacuousProperties(model, tables),
    isBounded,
    undecided: [...undecided.keys()],
    ...(undecided.size > 0 && {
      undecidedReason: `${runs} leaves the bounds, so nothing is known about ${[...undecided.values()].flat().join(", ")}`,
    }),
  };
}

const listLivenessCases = (
  { liveness }: Model,
  tables: readonly LivenessTable[],
  property: string,
): ReportedCase[] =>
  [...liveness.entries()]
    .filter(([, { name }]) => name === property)
    .map(([i, { choice }]) => ({
      title: formatCase(liveness[i]),
      getTable: () => tables[i],
      identity: { kind: "liveness", property, ...(choice && { choice: choiceToJson(choice) }) },
    }));

const listRefinementCases = (abstract: AbstractFairness, property: string): ReportedCase[] =>
  abstract.constraints.map((abstractFairness, constraint) => ({
    title: property,
    getTable: () => abstract.buildTable(constraint),
    identity: { kind: "refinement", property, abstractFairness },
  }));

/** Maps every state of the search to the abstract spec, yielding regularly. */
function* mapStates(
  model: Model,
  search: Search,
  refinement: Refinement,
  before: LivenessProgress,
): Generator<LivenessProgress, AbstractFairness> {
  const abstract = new AbstractFairness(model, refinement);
  for (let state = 0; state < search.states; state++) {
    if (state % STATES_BETWEEN_PAUSES === 0)
      yield { ...before, bytes: before.bytes + abstract.bytes };
    abstract.add(search.stateAt(state));
  }
  return abstract;
}

/** Converts the values for which a `forEach` property is violated to JSON. */
const choiceToJson = (
  choice: NonNullable<LivenessProperty["choice"]>,
): NonNullable<Finding["choice"]> => choice.map(({ domain, value }) => toJson(domain, value));

const formatCase = ({ name, choice }: LivenessProperty): string =>
  choice === undefined
    ? name
    : `${name}(${choice.map(({ domain, value }) => formatValue(domain, value)).join(", ")})`;

/** Lists the `leadsTo` properties whose premise never held, or their values for which it did not. */
const findVacuousProperties = ({ liveness }: Model, tables: readonly LivenessTable[]): string[] => {
  const vacuous = liveness.filter(
    (_, i) => tables[i].kind === "leadsTo" && !tables[i].raised.includes(1),
  );
  return distinctNames(vacuous).flatMap((name) => {
    const isCase = (property: LivenessProperty) => property.name === name;
    const cases = vacuous.filter(isCase);
    return cases.length === liveness.filter(isCase).length ? [name] : cases.map(formatCase);
  });
};

/** A `forEach` property appears once per value, always under the same name. */
const distinctNames = (liveness: readonly LivenessProperty[]): string[] => [
  ...new Set(liveness.map(({ name }) => name)),
];

/**
 * Adds to each finding the fairness that would make its property hold. If there is none, the
 * finding is replaced by one that survives full fairness. This needs a second graph, whose labels
 * distinguish all arguments of a step.
 */
function* addAdvice(
  model: Model,
  search: Search,
  before: Required<LivenessProgress>,
  casesOfFindings: readonly (readonly ReportedCase[])[],
): Generator<LivenessProgress, Finding[]> {
  const labels = new ArgumentLabels(model);
  const building = search.buildGraph((action, args) => labels.intern(action, args));
  let step = building.next();
  const currentProgress = () => ({ ...before, bytes: before.bytes + step.value.bytes });
  for (; !step.done; step = building.next()) yield currentProgress();
  const graph = step.value.build();
  const withProgress = function* <T>(
    task: Generator<undefined, T>,
  ): Generator<LivenessProgress, T> {
    let result = task.next();
    for (; !result.done; result = task.next()) yield currentProgress();
    return result.value;
  };
  const scope = isCutByBounds(model, search) && { boundedRunsOnly: true as const };
  function* advise(
    finding: Finding,
    cases: readonly ReportedCase[],
  ): Generator<undefined, Finding> {
    const sufficient = yield* findSufficientFairness(model, graph, labels, cases);
    if (sufficient.length > 0) return { ...finding, sufficient, ...scope };
    const survivor = yield* findFullyFairCounterexample(model, graph, labels, cases);
    if (survivor !== undefined)
      return {
        ...buildFinding(search, survivor.violated, survivor.lasso, labels),
        fullyFair: true,
      };
    return {
      ...finding,
      together: yield* findJointFairness(model, graph, labels, cases),
      ...scope,
    };
  }
  const advised: Finding[] = [];
  for (const [i, finding] of before.findings.entries())
    advised.push(yield* withProgress(advise(finding, casesOfFindings[i])));
  return advised;
}

const buildFinding = (
  search: Search,
  { identity }: ReportedCase,
  { stem, cycle }: Lasso,
  labels: StepLabels | ArgumentLabels,
): Finding => {
  const states = [...stem, ...unrollCycle(cycle)];
  return {
    ...identity,
    depth: states.length,
    run: () => states.map((state) => search.stateAt(state)),
    loop: stem.length - 1,
    isTaken: (step, action, args) =>
      step < stem.length || labels.intern(action, args) === cycle.labels[step - stem.length],
    sufficient: [],
  };
};

/** Lists the cycle's states after the first one, followed by the first one again. */
const unrollCycle = ({ states, labels }: Cycle): number[] =>
  labels.length === 0 ? [] : [...states.slice(1), states[0]];
