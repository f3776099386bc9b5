import { SpecError } from "../../../specs/language/spec-error.ts";
import type { Arguments, Model, ModelAction } from "../definition/model.ts";
import type { PlainState } from "../state/plain-state.ts";
import { getStateKey } from "../state/state-key.ts";
import { applyAction, enabled, formatStep } from "./step.ts";

/** Takes a step once more, and refuses an action that is not the same twice: what it found is then worth nothing. */
export const assertDeterministicStep = (
  model: Model,
  action: ModelAction,
  state: PlainState,
  args: Arguments,
  after: PlainState,
): void => {
  const advice =
    "It may depend on the state and its arguments alone: leave out chance, clocks and variables of its own, and declare a choice as a parameter.";
  const differs = (what: string): never => {
    throw new SpecError(
      `${formatStep(model, action, args)}: run twice on one state, ${what}. ${advice}`,
    );
  };
  if (!enabled(model, action, state, args)) differs("the guard first held and then did not");
  if (
    getStateKey(model.variables, applyAction(model, action, state, args)) !==
    getStateKey(model.variables, after)
  )
    differs("the effect led to two different states");
};

/** A property that says of the same values once yes and once no. */
export const createNondeterministicPropertyError = (
  { spec }: Model,
  property: string,
  of: string,
): SpecError =>
  new SpecError(
    `${spec.name}: ${property} says of the same values ${of} once yes and once no. A property may depend on what it is given alone, and on values, not on which object holds them: compare the lists, records and sets of the state with equal(a, b), never with ===.`,
  );
