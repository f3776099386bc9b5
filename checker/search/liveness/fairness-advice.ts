// Which fairness of several actions together would leave no fair run that breaks a promise, where that of no single one does.
import type { Model, ModelAction } from "../../model/definition/model.ts";
import type { FairnessSuggestion } from "../../result.ts";
import type { LivenessTable } from "../liveness-table.ts";
import type { StateGraph } from "../state-graph.ts";
import type { FairnessConstraints, FairnessKind } from "./fairness.ts";
import type { ArgumentLabels, FairnessAssumption } from "./labels.ts";
import { type Cycle, findLasso } from "./lasso.ts";

// Which fairness of one action would leave no fair run that breaks a promise.

/**
 * Of each action the least that suffices, in place of what the spec says of it: weak before strong, as a whole before by one
 * parameter before by all. Pauses before each that is tried.
 */
export function* findSufficientFairness(
  model: Model,
  graph: StateGraph,
  labels: ArgumentLabels,
  promised: LivenessTable,
): Generator<undefined, FairnessSuggestion[]> {
  const { declared } = labels;
  const broken = findLasso(graph, labels.fairness(declared), promised);
  const found: FairnessSuggestion[] = [];
  if (broken === undefined) return found;
  for (const action of model.actions) {
    const own = declared.filter((fair) => isOnlyAbout(fair, action));
    // That a fault must happen is no advice, unless the spec says so itself.
    if (action.environment && own.length === 0) continue;
    const others = declared.filter((fair) => !own.includes(fair));
    for (const one of listCandidates(action, own)) {
      yield;
      // What leaves this run fair need not be tried on all.
      if (!rulesOut(graph, labels.fairness([one]), broken.cycle)) continue;
      if (findLasso(graph, labels.fairness([...others, one]), promised) !== undefined) continue;
      found.push(describeAssumption(model, one));
      break;
    }
  }
  return found;
}

/** Whether it says of this action alone that it is fair, with whatever arguments. */
export const isOnlyAbout = (
  { actions, where }: FairnessAssumption,
  { index }: ModelAction,
): boolean => where === undefined && actions.length === 1 && actions[0].action === index;

/** What is more than the spec says of the action, or other than that. */
export const listCandidates = (
  { index, parameters }: ModelAction,
  own: readonly FairnessAssumption[],
): FairnessAssumption[] => {
  const places = parameters.map((_, place) => place);
  const choices = [[], ...places.map((place) => [place]), ...(places.length > 1 ? [places] : [])];
  const kinds: readonly FairnessKind[] = own.some(({ kind }) => kind === "strong")
    ? ["strong"]
    : ["weak", "strong"];
  return kinds
    .flatMap((kind) => choices.map((by) => ({ kind, actions: [{ action: index, by }] })))
    .filter(
      ({ kind, actions }) =>
        !own.some((one) => one.kind === kind && one.actions[0].by.join() === actions[0].by.join()),
    );
};

/** Whether a run that goes round for ever puts off what would be fair: what it could always do, or, strongly, what it could at times. */
export const rulesOut = (
  { offsets, labels }: StateGraph,
  { kinds, constraintsOf }: FairnessConstraints,
  cycle: Cycle,
): boolean => {
  const taken = new Set(cycle.labels.flatMap((label) => constraintsOf[label]));
  const times = kinds.map(() => 0);
  for (const state of cycle.states) {
    const here = new Set<number>();
    for (let edge = offsets[state]; edge < offsets[state + 1]; edge++)
      for (const constraint of constraintsOf[labels[edge]]) here.add(constraint);
    for (const constraint of here) times[constraint]++;
  }
  return kinds.some(
    (kind, constraint) =>
      !taken.has(constraint) &&
      (kind === "weak" ? times[constraint] === cycle.states.length : times[constraint] > 0),
  );
};

/** Of fairness that is about one action alone. */
export const describeAssumption = (
  model: Model,
  { kind, actions: [{ action, by }] }: FairnessAssumption,
): FairnessSuggestion => {
  const { name, parameters } = model.actions[action];
  return {
    action: name,
    fairness: kind,
    ...(by.length === 0 ? {} : { by: by.map((place) => parameters[place].name) }),
  };
};

/** Of all actions alike, from what asks least of them: as wholes, or for each choice of their arguments. */
const UNIFORM_ASSUMPTIONS: readonly (readonly [kind: FairnessKind, byAll: boolean])[] = [
  ["weak", false],
  ["weak", true],
  ["strong", false],
  ["strong", true],
];

/**
 * So few of the protocol's own actions that none can be left out, each with the least that does, in place of what the spec says of
 * it; none where nothing helps. Pauses before each that is tried.
 */
export function* findJointFairness(
  model: Model,
  graph: StateGraph,
  labels: ArgumentLabels,
  promised: LivenessTable,
): Generator<undefined, FairnessSuggestion[]> {
  const { declared } = labels;
  /** Runs that broke the promise: what leaves one of them fair need not be tried on all. */
  const cycles: Cycle[] = [];
  const isKept = (fair: readonly FairnessAssumption[]): boolean => {
    const replaced = fair.map(({ actions: [{ action }] }) => model.actions[action]);
    const others = declared.filter((one) => !replaced.some((action) => isOnlyAbout(one, action)));
    const fairness = labels.fairness([...others, ...fair]);
    if (!cycles.every((cycle) => rulesOut(graph, fairness, cycle))) return false;
    const broken = findLasso(graph, fairness, promised);
    if (broken !== undefined) cycles.push(broken.cycle);
    return broken === undefined;
  };

  const own = model.actions.filter(({ environment }) => !environment);
  for (const [kind, byAll] of UNIFORM_ASSUMPTIONS) {
    yield;
    let fair: FairnessAssumption[] = own.map(({ index, parameters }) => ({
      kind,
      actions: [{ action: index, by: byAll ? parameters.map((_, place) => place) : [] }],
    }));
    if (!isKept(fair)) continue;
    for (const one of fair) {
      yield;
      const fewer = fair.filter((other) => other !== one);
      if (isKept(fewer)) fair = fewer;
    }
    for (const one of fair) {
      for (const less of listCandidates(model.actions[one.actions[0].action], [])) {
        yield;
        const lessened = fair.map((other) => (other === one ? less : other));
        if (!isKept(lessened)) continue;
        fair = lessened;
        break;
      }
    }
    return fair.map((one) => describeAssumption(model, one));
  }
  return [];
}
