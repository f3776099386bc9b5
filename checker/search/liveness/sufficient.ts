// Which fairness of one action would leave no fair run that breaks a promise.
import type { Model, ModelAction } from "../../model/definition/model.ts";
import type { FairnessSuggestion } from "../../result.ts";
import { findLasso } from "./broken-promise.ts";
import type { FairnessConstraints, FairnessKind } from "./fairness.ts";
import type { ArgumentLabels, FairnessAssumption } from "./fine-labels.ts";
import type { Cycle } from "./lasso.ts";
import type { LivenessTable } from "./question.ts";
import type { StateGraph } from "./state-graph.ts";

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
