import type { Arguments, Model } from "../definition/model.ts";
import { buildState } from "./build.ts";
import { getStateKey } from "./key-of.ts";
import type { PlainState } from "./plain.ts";
import { applyAction, argumentsOf, enabled } from "./step.ts";
import type { Transition, TransitionSystem } from "./transition-system.ts";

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
    for (const args of argumentsOf(model, action, state)) {
      if (enabled(model, action, state, args))
        yield { action: action.name, args, state: applyAction(model, action, state, args) };
    }
  }
}
