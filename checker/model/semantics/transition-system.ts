import type { Arguments, Model } from "../definition/model.ts";
import { buildState } from "../state/build-state.ts";
import type { PlainState } from "../state/plain-state.ts";
import { getStateKey } from "../state/state-key.ts";
import { applyAction, enabled, listArguments } from "./step.ts";

/** A step from a state: what was done, with what arguments, and the state after it. */
export interface Transition<State, Args = unknown, Action extends string = string> {
  readonly action: Action;
  readonly args: Args;
  readonly state: State;
}

/**
 * Anything that can be explored: where it starts, where each state leads, and when two states are the same. With its actions by
 * name, a mapping that lacks one of them does not compile, nor does a step that is called otherwise.
 */
export interface TransitionSystem<State, Args = unknown, Action extends string = string> {
  initial(): Iterable<State>;
  /** In the order in which they are to be tried; a step that changes nothing is one, too. */
  successors(state: State): Iterable<Transition<State, Args, Action>>;
  key(state: State): string;
}

/** A model as a transition system, every step through the reference engine. The model's bounds do not apply. */
export const createTransitionSystem = (model: Model): TransitionSystem<PlainState, Arguments> => ({
  initial: () =>
    model.initials.map((initial) =>
      buildState(model.variables, initial, `${model.spec.name}: init`),
    ),
  successors: (state) => listSuccessors(model, state),
  key: (state) => getStateKey(model.variables, state),
});

/** Every enabled action with its arguments, in declared order. */
function* listSuccessors(
  model: Model,
  state: PlainState,
): Iterable<Transition<PlainState, Arguments>> {
  for (const action of model.actions) {
    for (const args of listArguments(model, action, state)) {
      if (enabled(model, action, state, args))
        yield { action: action.name, args, state: applyAction(model, action, state, args) };
    }
  }
}
