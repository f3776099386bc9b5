// Suggests fairness assumptions under which a violated liveness property would hold: first for
// single actions, and otherwise for a set of actions together. If there are none, it finds a
// counterexample that no fairness of the protocol's actions rules out.
import { getProcessAction, SELF } from "../../../specs/language/process-metadata.ts";
import type { Model, ModelAction } from "../../model/definition/model.ts";
import type { FairnessSuggestion } from "../../result.ts";
import type { LivenessTable } from "../liveness-table.ts";
import type { StateGraph } from "../state-graph.ts";
import { EnabledConstraints, type FairnessConstraints, type FairnessKind } from "./fairness.ts";
import { buildLoopGraph } from "./finite-steps.ts";
import type { ArgumentLabels, FairnessAssumption } from "./labels.ts";
import { type Cycle, findLasso, type Lasso } from "./lasso.ts";

/**
 * A property holds if all of its cases do. `forEach` has a case for each value, and a refinement
 * has one for each fairness constraint of the abstract spec.
 */
export interface PropertyCase {
  readonly getTable: () => LivenessTable;
}

export interface Counterexample<Case> {
  readonly violated: Case;
  readonly lasso: Lasso;
}

/** Finds a fair run that violates one of the cases. It yields before each case. */
export function* findCounterexample<Case extends PropertyCase>(
  graph: StateGraph,
  fairness: FairnessConstraints,
  cases: readonly Case[],
): Generator<undefined, Counterexample<Case> | undefined> {
  const enabled = new EnabledConstraints(graph, fairness);
  const loops = buildLoopGraph(graph, fairness, enabled);
  for (const violated of cases) {
    yield;
    const lasso = findLasso(graph, fairness, violated.getTable(), enabled, loops);
    if (lasso !== undefined) return { violated, lasso };
  }
  return undefined;
}

/**
 * Finds a counterexample under full fairness: each action of the protocol is strongly fair for each
 * choice of its arguments. That implies every other assumption that a spec can make about them.
 */
export const findFullyFairCounterexample = <Case extends PropertyCase>(
  model: Model,
  graph: StateGraph,
  labels: ArgumentLabels,
  cases: readonly Case[],
): Generator<undefined, Counterexample<Case> | undefined> =>
  findCounterexample(
    graph,
    labels.fairness([...labels.declared, ...assumeForAllActions(model, "strong", true)], model),
    cases,
  );

/**
 * Returns the position of the process's id among a step's parameters, if it has one. `fair` applies
 * to each id separately, so the advice for a step must do the same.
 */
const findIdParameter = ({ spec, actions }: Model, index: number): number[] => {
  const { name, parameters } = actions[index];
  if (getProcessAction(spec.actions[name])?.step === undefined) return [];
  return parameters.flatMap((parameter, position) => (parameter.name === SELF ? [position] : []));
};

/** Like `listCandidates`, but a step of a process only gets those that apply to each id. */
const listAdvisable = (
  model: Model,
  index: number,
  own: readonly FairnessAssumption[],
): FairnessAssumption[] =>
  listCandidates(model.actions[index], own).filter(({ actions: [{ by }] }) =>
    findIdParameter(model, index).every((position) => by.includes(position)),
  );

const isAssumedToStop = ({ finiteActions, earlyActions }: Model, action: number): boolean =>
  finiteActions.includes(action) && !earlyActions.includes(action);

/** Makes the same assumption for each action of the protocol. `byAll` means per argument. */
const assumeForAllActions = (
  model: Model,
  kind: FairnessKind,
  byAll: boolean,
): FairnessAssumption[] =>
  model.actions
    .filter(({ environment, index }) => !environment && !isAssumedToStop(model, index))
    .map(({ index, parameters }) => ({
      kind,
      actions: [
        {
          action: index,
          by: byAll ? parameters.map((_, position) => position) : findIdParameter(model, index),
        },
      ],
    }));

/**
 * For each action, finds the weakest assumption that is enough when it replaces the action's
 * declared fairness. It tries weak before strong, and for each kind the whole action, then each
 * single parameter, then all parameters. It yields before each attempt.
 */
export function* findSufficientFairness(
  model: Model,
  graph: StateGraph,
  labels: ArgumentLabels,
  cases: readonly PropertyCase[],
  counterexample: Counterexample<unknown>,
): Generator<undefined, FairnessSuggestion[]> {
  const { declared } = labels;
  const found: FairnessSuggestion[] = [];
  for (const action of model.actions) {
    const own = declared.filter((fair) => isOnlyAbout(fair, action));
    // Assuming that a fault must happen is bad advice, unless the spec already assumes it.
    if (action.environment && own.length === 0) continue;
    if (isAssumedToStop(model, action.index)) continue;
    const others = declared.filter((fair) => !isReplacedBy(fair, action));
    for (const one of listAdvisable(model, action.index, own)) {
      yield;
      // An assumption that still allows the known counterexample needs no full search.
      if (!mayRuleOut(graph, labels.fairness([one]), counterexample.lasso.cycle)) continue;
      if (yield* findCounterexample(graph, labels.fairness([...others, one]), cases)) continue;
      found.push(describeAssumption(model, one));
      break;
    }
  }
  return found;
}

/** Whether a new entry for the action in the spec's `fairness` may overwrite the assumption. */
const isReplacedBy = ({ actions }: FairnessAssumption, { index }: ModelAction): boolean =>
  actions.length === 1 && actions[0].action === index;

/** Whether the assumption covers only this action, and covers it for all arguments. */
export const isOnlyAbout = (fair: FairnessAssumption, action: ModelAction): boolean =>
  fair.where === undefined && isReplacedBy(fair, action);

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

/** Other fairness also changes where a loop may take finite steps, which only a search can tell. */
const mayRuleOut = (graph: StateGraph, fairness: FairnessConstraints, cycle: Cycle): boolean =>
  cycle.labels.some((label) => fairness.isFinite?.[label]) || rulesOut(graph, fairness, cycle);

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
  cases: readonly PropertyCase[],
): Generator<undefined, FairnessSuggestion[]> {
  const { declared } = labels;
  /** Known counterexamples. Assumptions that still allow one of them need no full search. */
  const cycles: Cycle[] = [];
  function* isSufficient(fair: readonly FairnessAssumption[]): Generator<undefined, boolean> {
    const replaced = fair.map(({ actions: [{ action }] }) => model.actions[action]);
    const others = declared.filter((one) => !replaced.some((action) => isReplacedBy(one, action)));
    const fairness = labels.fairness([...others, ...fair], model);
    if (!cycles.every((cycle) => mayRuleOut(graph, fairness, cycle))) return false;
    const counterexample = yield* findCounterexample(graph, fairness, cases);
    if (counterexample !== undefined) cycles.push(counterexample.lasso.cycle);
    return counterexample === undefined;
  }

  for (const [kind, byAll] of UNIFORM_ASSUMPTIONS) {
    yield;
    let fair = assumeForAllActions(model, kind, byAll);
    if (!(yield* isSufficient(fair))) continue;
    for (const one of fair) {
      yield;
      const fewer = fair.filter((other) => other !== one);
      if (yield* isSufficient(fewer)) fair = fewer;
    }
    for (const one of fair) {
      for (const weaker of listAdvisable(model, one.actions[0].action, [])) {
        yield;
        const weakened = fair.map((other) => (other === one ? weaker : other));
        if (!(yield* isSufficient(weakened))) continue;
        fair = weakened;
        break;
      }
    }
    return fair.map((one) => describeAssumption(model, one));
  }
  return [];
}
