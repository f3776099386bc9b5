import { SpecError } from "../../../specs/language/spec-error.ts";
import type { LivenessProperty, Model, Refinement } from "../../model/definition/model.ts";
import { listLivenessNames } from "../../model/definition/model.ts";
import { toJson } from "../../model/semantics/json.ts";
import type { LivenessTable } from "../liveness-table.ts";
import type { Finding, Search } from "../search.ts";
import { AbstractFairness } from "./abstract-fairness.ts";
import { EnabledConstraints } from "./fairness.ts";
import { findJointFairness, findSufficientFairness } from "./fairness-advice.ts";
import { ArgumentLabels, StepLabels } from "./labels.ts";
import type { Cycle, Lasso } from "./lasso.ts";
import { findLasso } from "./lasso.ts";

const STATES_BETWEEN_PAUSES = 256;

/** How far a decision has come: the bytes that it holds, and what it has found, of which it is not yet said what would keep it. */
export interface LivenessProgress {
  readonly bytes: number;
  readonly findings?: readonly Finding[];
}

export interface LivenessFindings {
  readonly findings: readonly Finding[];
  /** Of what `leadsTo` something else: what held in no state. */
  readonly premisesNeverHeld: readonly string[];
}

/**
 * Decides the model's liveness on all states of a search that is exhausted, and pauses now and then. Runs that a bound has cut
 * look as if they stopped, so that nothing is decided where one did: that is an error, which says so.
 */
export function* checkLiveness(
  model: Model,
  search: Search,
): Generator<LivenessProgress, LivenessFindings> {
  assertNotCut(model, search);
  const labels = new StepLabels(model);
  const builder = yield* search.buildGraph((action, args) => labels.intern(action, args));
  const graph = builder.build();
  const promised = search.evaluateLiveness();
  const fairness = labels.fairness();
  const enabled = new EnabledConstraints(graph, fairness);
  const findings: Finding[] = [];
  const broken: LivenessTable[] = [];
  for (const [i, { name, choice }] of model.liveness.entries()) {
    // The first value for which a property is broken is enough.
    if (findings.some(({ property }) => property === name)) continue;
    yield { bytes: builder.bytes, findings };
    const lasso = findLasso(graph, fairness, promised[i], enabled);
    if (lasso === undefined) continue;
    findings.push({
      ...buildFinding(search, name, lasso, labels),
      ...(choice === undefined ? {} : { choice: choiceToJson(choice) }),
    });
    broken.push(promised[i]);
  }
  for (const refinement of model.fairRefinements) {
    const { name } = refinement;
    // A search that kept going may have found its safety violated.
    if (search.findings.some(({ property }) => property === name)) continue;
    const abstract = yield* mapStates(model, search, refinement, {
      bytes: builder.bytes,
      findings,
    });
    for (const [constraint, abstractFairness] of abstract.constraints.entries()) {
      // The second graph is the one without the steps of the constraint.
      yield { bytes: 2 * builder.bytes + abstract.bytes, findings };
      const promise = abstract.buildTable(constraint);
      const lasso = findLasso(graph, fairness, promise, enabled);
      if (lasso === undefined) continue;
      findings.push({
        ...buildFinding(search, name, lasso, labels),
        kind: "refinement",
        abstractFairness,
      });
      broken.push(promise);
      break;
    }
  }
  const least =
    broken.length === 0
      ? []
      : yield* suggestFairness(model, search, { bytes: builder.bytes, findings }, broken);
  return {
    findings: findings.map((finding, i) => ({ ...finding, ...least[i] })),
    premisesNeverHeld: findVacuousProperties(model, promised),
  };
}

/** Maps every state of the search to the abstract spec, and pauses now and then. */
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

/** The values for which a property is broken. */
const choiceToJson = (
  choice: NonNullable<LivenessProperty["choice"]>,
): NonNullable<Finding["choice"]> => choice.map(({ domain, value }) => toJson(domain, value));

/** What should lead to something and held in no state; of a property for each value, for none of them. */
const findVacuousProperties = (
  { liveness }: Model,
  promised: readonly LivenessTable[],
): string[] => {
  const isRaised = ({ kind, raised }: LivenessTable) => kind !== "leadsTo" || raised.includes(1);
  const raised = new Set(liveness.flatMap(({ name }, i) => (isRaised(promised[i]) ? [name] : [])));
  return distinctNames(liveness).filter((name) => !raised.has(name));
};

/** Each once, though there may be one for each value. */
const distinctNames = (liveness: readonly LivenessProperty[]): string[] => [
  ...new Set(liveness.map(({ name }) => name)),
];

/** Of each promise what would keep it: told by a graph of its own, in which every step has its arguments. */
function* suggestFairness(
  model: Model,
  search: Search,
  before: LivenessProgress,
  promised: readonly LivenessTable[],
): Generator<LivenessProgress, Pick<Finding, "sufficient" | "together">[]> {
  const labels = new ArgumentLabels(model);
  const building = search.buildGraph((action, args) => labels.intern(action, args));
  let step = building.next();
  const held = () => ({ ...before, bytes: before.bytes + step.value.bytes });
  for (; !step.done; step = building.next()) yield held();
  const graph = step.value.build();
  const told = function* <T>(trying: Generator<undefined, T>): Generator<LivenessProgress, T> {
    let tried = trying.next();
    for (; !tried.done; tried = trying.next()) yield held();
    return tried.value;
  };
  const found: Pick<Finding, "sufficient" | "together">[] = [];
  for (const one of promised) {
    const sufficient = yield* told(findSufficientFairness(model, graph, labels, one));
    const together =
      sufficient.length > 0 ? [] : yield* told(findJointFairness(model, graph, labels, one));
    found.push({ sufficient, ...(together.length === 0 ? {} : { together }) });
  }
  return found;
}

const assertNotCut = (model: Model, search: Search): void => {
  // A step that loses a message to a full network is still taken, so it ends no run.
  const cut = [...model.within, ...model.allow].filter(({ name }) => search.cut[name] > 0);
  if (cut.length === 0) return;
  const [bounds, promises] = [
    cut.map(({ name }) => name).join(", "),
    listLivenessNames(model).join(", "),
  ];
  throw new SpecError(
    `${model.target}: ${promises} cannot be decided, since ${bounds} cut the search: a run that is cut looks as if it stopped. Give liveness an instance without bounds, or select other properties by name.`,
  );
};

const buildFinding = (
  search: Search,
  property: string,
  { stem, cycle }: Lasso,
  labels: StepLabels,
): Finding => {
  const states = [...stem, ...unrollCycle(cycle)];
  return {
    kind: "liveness",
    property,
    depth: states.length,
    run: () => states.map((state) => search.stateAt(state)),
    loop: stem.length - 1,
    isTaken: (step, action, args) =>
      step < stem.length || labels.intern(action, args) === cycle.labels[step - stem.length],
    sufficient: [],
  };
};

/** The states after the first, and back to it. */
const unrollCycle = ({ states, labels }: Cycle): number[] =>
  labels.length === 0 ? [] : [...states.slice(1), states[0]];
