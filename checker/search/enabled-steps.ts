// What can be done in a state, and what refuses the rest: what somebody who steps through a spec by hand is offered.
import { SpecError } from "../../specs/language/spec-error.ts";
import type { Arguments, Model, ModelAction, Parameter } from "../model/definition/model.ts";
import type { PropertyEvaluator } from "../model/semantics/property-evaluator.ts";
import { applyAction, findFailedCondition, listArguments } from "../model/semantics/step.ts";
import type { PlainState } from "../model/state/plain-state.ts";

/** A step that can be taken now. */
export interface EnabledStep {
  readonly action: ModelAction;
  readonly args: Arguments;
  readonly after: PlainState;
}

/** A step that cannot be taken now, and why. */
export interface DisabledStep {
  readonly action: ModelAction;
  /** Absent where there are no arguments to choose from. */
  readonly args?: Arguments;
  /** The named condition of the guard that is false. */
  readonly condition?: string;
  /** The source of that condition, as compiled. */
  readonly text?: string;
  /** In words, to follow the action's name: `everyonePrepared does not hold`. */
  readonly reason: string;
}

export interface StepOptions {
  readonly possible: readonly EnabledStep[];
  readonly refused: readonly DisabledStep[];
}

/** Takes each step with each choice of arguments, in declared order. Bounds of the instance refuse steps, too. */
export const listSteps = (
  model: Model,
  judge: PropertyEvaluator,
  state: PlainState,
  actions = model.actions,
): StepOptions => {
  const outside = judge.findFailedWithin(state);
  if (outside !== undefined) {
    const reason = `the state is outside the bound ${outside}, where nothing is explored`;
    return { possible: [], refused: actions.map((action) => ({ action, reason })) };
  }
  const possible: EnabledStep[] = [];
  const refused: DisabledStep[] = [];
  for (const action of actions) {
    try {
      const offered = listArguments(model, action, state);
      if (offered.length === 0)
        refused.push({ action, reason: explainNoArguments(model, action, state) });
      for (const args of offered) {
        const found = tryStep(model, judge, state, action, args);
        if ("after" in found) possible.push(found);
        else refused.push(found);
      }
    } catch (error) {
      refused.push({ action, reason: specErrorMessage(error) });
    }
  }
  return { possible, refused };
};

const tryStep = (
  model: Model,
  judge: PropertyEvaluator,
  state: PlainState,
  action: ModelAction,
  args: Arguments,
): EnabledStep | DisabledStep => {
  try {
    const condition = findFailedCondition(model, action, state, args);
    if (condition !== undefined) {
      const { name, holds } = condition;
      const reason = `${name ?? "its guard"} does not hold`;
      return {
        action,
        args,
        ...(name === undefined ? {} : { condition: name }),
        text: String(holds),
        reason,
      };
    }
    const after = applyAction(model, action, state, args);
    const bound = judge.findFailedAllow(state, after, { name: action.name, args });
    return bound === undefined
      ? { action, args, after }
      : { action, args, reason: `the bound ${bound} does not allow it` };
  } catch (error) {
    return { action, args, reason: specErrorMessage(error) };
  }
};

/** A mistake of the spec is one more reason why a step cannot be taken. */
const specErrorMessage = (error: unknown): string => {
  if (error instanceof SpecError) return error.message;
  throw error;
};

/** Which parameter has no value: the first that has none, given what those before it can be. */
const explainNoArguments = (model: Model, action: ModelAction, state: PlainState): string => {
  const { parameters } = action;
  const at = parameters.findIndex(
    (_, i) =>
      listArguments(model, { ...action, parameters: parameters.slice(0, i + 1) }, state).length ===
      0,
  );
  return describeEmptyParameter(parameters[at]);
};

const describeEmptyParameter = ({ name, source }: Parameter): string =>
  source.kind === "drawn"
    ? `${source.variable} holds no ${source.tag ?? "message"} to receive`
    : `there is nothing to choose for ${name}`;
