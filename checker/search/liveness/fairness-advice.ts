// Suggests fairness assumptions under which a violated liveness property would hold: first for
// single actions, and otherwise for a set of actions together.
import type { Model, ModelAction } from "../../model/definition/model.ts";
import type { FairnessSuggestion } from "../../result.ts";
import type { LivenessTable } from "../liveness-table.ts";
import type { StateGraph } from "../state-graph.ts";
import type { FairnessConstraints, FairnessKind } from "./fairness.ts";
import type { ArgumentLabels, FairnessAssumption } from "./labels.ts";
import { type Cycle, findLasso } from "./lasso.ts";

/**
 * For each action, finds the weakest assumption that is enough when it replaces the action's
 * declared fairness. It tries weak before strong, and for each kind the whole action, then each
 * single parameter, then all parameters. It yields before each attempt.
 */
export function* findSufficientFairness(
  model: Model,
  graph: StateGraph,
  labels: ArgumentLabels,
  table: LivenessTable,
): Generator<undefined, FairnessSuggestion[]> {
  const { declared } = labels;
  const counterexample = findLasso(graph, labels.fairness(declared), table);
  const found: FairnessSuggestion[] = [];
  if (counterexample === undefined) return found;
  for (const action of model.actions) {
    const own = declared.filter((fair) => isOnlyAbout(fair, action));
    // Assuming that a fault must happen is bad advice, unless the spec already assumes it.
    if (action.environment && own.length === 0) continue;
    const others = declared.filter((fair) => !own.includes(fair));
    for (const one of listCandidates(action, own)) {
      yield;
      // An assumption that still allows the known counterexample needs no full search.
      if (!rulesOut(graph, labels.fairness([one]), counterexample.cycle)) continue;
      if (findLasso(graph, labels.fairness([...others, one]), table) !== undefined) continue;
      found.push(describeAssumption(model, one));
      break;
    }
  }
  return found;
}

/** Whether the assumption covers only this action, and covers it for all arguments. */
export const isOnlyAbout = (
  { actions, where }: FairnessAssumption,
  { index }: ModelAction,
): boolean => where === undefined && actions.length === 1 && actions[0].action === index;

/** Lists assumptions to try, weakest first, except those that `own` already declares or exceeds. */
export const listCandidates = (
  { index, parameters }: ModelAction,
  own: readonly FairnessAssumption[],
): FairnessAssumption[] => {
  const positions = parameters.map((_, position) => position);
  const choices = [
    [],
    ...positions.map((position) => [position]),
    ...(positions.length > 1 ? [positions] : []),
  ];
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

/**
 * Whether repeating the cycle forever is unfair: it never takes a weak constraint that is enabled
 * in all of its states, or a strong one that is enabled in some.
 */
export const rulesOut = (
  { offsets, labels }: StateGraph,
  { kinds, constraintsOf }: FairnessConstraints,
  cycle: Cycle,
): boolean => {
  const taken = new Set(cycle.labels.flatMap((label) => constraintsOf[label]));
  const enabledCounts = kinds.map(() => 0);
  for (const state of cycle.states) {
    const enabledHere = new Set<number>();
    for (let edge = offsets[state]; edge < offsets[state + 1]; edge++)
      for (const constraint of constraintsOf[labels[edge]]) enabledHere.add(constraint);
    for (const constraint of enabledHere) enabledCounts[constraint]++;
  }
  return kinds.some(
    (kind, constraint) =>
      !taken.has(constraint) &&
      (kind === "weak"
        ? enabledCounts[constraint] === cycle.states.length
        : enabledCounts[constraint] > 0),
  );
};

/** Converts an assumption about a single action to the form that results use. */
export const describeAssumption = (
  model: Model,
  { kind, actions: [{ action, by }] }: FairnessAssumption,
): FairnessSuggestion => {
  const { name, parameters } = model.actions[action];
  return {
    action: name,
    fairness: kind,
    ...(by.length === 0 ? {} : { by: by.map((position) => parameters[position].name) }),
  };
};

/** Starting points that treat all actions the same, weakest first. `byAll` means per argument. */
const UNIFORM_ASSUMPTIONS: readonly (readonly [kind: FairnessKind, byAll: boolean])[] = [
  ["weak", false],
  ["weak", true],
  ["strong", false],
  ["strong", true],
];

/**
 * Finds a minimal set of the protocol's own actions whose fairness, in place of their declared
 * fairness, makes the property hold. It starts with all actions, drops those that are not needed,
 * and weakens the rest. It yields before each attempt, and returns an empty list if nothing helps.
 */
export function* findJointFairness(
  model: Model,
  graph: StateGraph,
  labels: ArgumentLabels,
  table: LivenessTable,
): Generator<undefined, FairnessSuggestion[]> {
  const { declared } = labels;
  /** Known counterexamples. Assumptions that still allow one of them need no full search. */
  const cycles: Cycle[] = [];
  const isSufficient = (fair: readonly FairnessAssumption[]): boolean => {
    const replaced = fair.map(({ actions: [{ action }] }) => model.actions[action]);
    const others = declared.filter((one) => !replaced.some((action) => isOnlyAbout(one, action)));
    const fairness = labels.fairness([...others, ...fair]);
    if (!cycles.every((cycle) => rulesOut(graph, fairness, cycle))) return false;
    const counterexample = findLasso(graph, fairness, table);
    if (counterexample !== undefined) cycles.push(counterexample.cycle);
    return counterexample === undefined;
  };

  const own = model.actions.filter(({ environment }) => !environment);
  for (const [kind, byAll] of UNIFORM_ASSUMPTIONS) {
    yield;
    let fair: FairnessAssumption[] = own.map(({ index, parameters }) => ({
      kind,
      actions: [{ action: index, by: byAll ? parameters.map((_, position) => position) : [] }],
    }));
    if (!isSufficient(fair)) continue;
    for (const one of fair) {
      yield;
      const fewer = fair.filter((other) => other !== one);
      if (isSufficient(fewer)) fair = fewer;
    }
    for (const one of fair) {
      for (const weaker of listCandidates(model.actions[one.actions[0].action], [])) {
        yield;
        const weakened = fair.map((other) => (other === one ? weaker : other));
        if (!isSufficient(weakened)) continue;
        fair = weakened;
        break;
      }
    }
    return fair.map((one) => describeAssumption(model, one));
  }
  return [];
}
