import { SpecError } from "../../../../specs/language/spec-error.ts";
import type { Model } from "../../../model/definition/model.ts";
import { restoreRefinements } from "../../../model/definition/model.ts";
import { PropertyEvaluator } from "../../../model/semantics/property-evaluator.ts";
import { applyAction, enabled, listArguments } from "../../../model/semantics/step.ts";
import type { PlainState } from "../../../model/state/plain-state.ts";
import type { Kernel } from "../kernel/kernel.ts";
import type { TraceReader } from "./trace-reader.ts";

/** Where a search could not go on: `spec.action`, or the spec where it was at a property. */
export interface FailureSite {
  readonly name: string;
  /** The state that was being expanded, or the initial state at hand. */
  state(): PlainState;
  /** To that state. */
  run(): PlainState[];
}

export const locateFailure = (
  { spec, actions }: Model,
  kernel: Kernel,
  runs: TraceReader,
  isExpanded: boolean,
): FailureSite => {
  const { currentAction: at, head } = kernel;
  const last = kernel.words();
  return {
    name: at >= 0 ? `${spec.name}.${actions[at].name}` : spec.name,
    state: () => (isExpanded ? runs.stateAt(head) : runs.decode(last)),
    run: () => (isExpanded ? runs.traceTo(head) : [runs.decode(last)]),
  };
};

const getMessage = (error: unknown) => (error instanceof Error ? error.message : String(error));

/** Asks of a state all that a search asks, for the sake of the error that it ends in. */
const evaluateState = (judge: PropertyEvaluator, state: PlainState): void => {
  judge.findFailedWithin(state);
  judge.checkInvariants(state);
  judge.findWitnesses(state);
  judge.isTerminal(state);
};

/** Takes every step from the state, likewise. */
const evaluateSteps = (model: Model, judge: PropertyEvaluator, state: PlainState): void => {
  for (const action of model.actions) {
    for (const args of listArguments(model, action, state)) {
      if (!enabled(model, action, state, args)) continue;
      const after = applyAction(model, action, state, args);
      const step = { name: action.name, args };
      judge.findFailedAllow(state, after, step);
      judge.checkStep(state, after, step);
      evaluateState(judge, after);
    }
  }
};

/**
 * The error that a search ended in, as the reference engine words it: with spec, action, arguments, variable, value and
 * domain. What only the compiled engine refuses keeps its own words. `expanded` is undefined before the first expansion.
 */
export const explainError = (
  error: unknown,
  model: Model,
  place: string,
  state: PlainState,
  isExpanded: boolean,
): SpecError => {
  if (error instanceof SpecError) return error;
  try {
    const judge = new PropertyEvaluator(restoreRefinements(model));
    evaluateState(judge, state);
    if (isExpanded) evaluateSteps(model, judge, state);
    else judge.checkInitialState(state);
  } catch (worded) {
    if (worded instanceof SpecError) return worded;
  }
  return new SpecError(`${place}: ${getMessage(error)}`, { cause: error });
};
