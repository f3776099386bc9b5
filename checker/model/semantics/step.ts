// One step on a plain state: whether an action is enabled, and the state after it.
import { Immer } from "immer";
import { SpecError } from "../../../specs/language/spec-error.ts";
import type {
  Arguments,
  GuardCondition,
  Model,
  ModelAction,
  Untyped,
} from "../definition/model.ts";
import { memoizeByObject } from "../definition/once-per.ts";
import type { Variables } from "../definition/variables.ts";
import { callSpec } from "./blamed.ts";
import { getVariableSchemas, validateNextState } from "./conform.ts";
import { DraftGuard, DraftPath } from "./editing.ts";
import type { PlainState } from "./plain.ts";
import { formatUnknown } from "./show.ts";
import { formatStep } from "./step-text.ts";

export { listArguments as argumentsOf } from "./arguments-of.ts";

// One of our own: whoever sets immer's global options does not change what a step means.
const { produce } = new Immer({ autoFreeze: true });

/** The first condition of the action's guard that does not hold, or undefined when it is enabled. */
export const findFailedCondition = (
  model: Model,
  action: ModelAction,
  state: PlainState,
  args: Arguments,
): GuardCondition | undefined => {
  for (const condition of action.conditions)
    if (!evaluateCondition(model, action, condition, state, args)) return condition;
  return undefined;
};

export const enabled = (
  model: Model,
  action: ModelAction,
  state: PlainState,
  args: Arguments,
): boolean => findFailedCondition(model, action, state, args) === undefined;

const evaluateCondition = (
  model: Model,
  action: ModelAction,
  condition: GuardCondition,
  state: PlainState,
  args: Arguments,
): boolean => {
  const seen = action.upon === undefined ? state : state[action.upon];
  const place = () =>
    `${formatStep(model, action, args)}${condition.name === undefined ? "" : `, condition ${condition.name}`}`;
  const answer: unknown = callSpec(place, "guard", () => condition.holds(seen, args), [state]);
  if (answer === true || answer === false) return answer;
  throw new SpecError(
    `${place()}: expected the guard to return true or false, got ${formatUnknown(answer)}.`,
  );
};

/** The state after the action, canonical and frozen; parts that it does not touch are the same objects. */
export const applyAction = (
  model: Model,
  action: ModelAction,
  state: PlainState,
  args: Arguments,
): PlainState => {
  const place = () => formatStep(model, action, args);
  return callSpec(place, "effect", () => {
    let returned: unknown;
    const editing = new DraftGuard();
    const after = produce(state, (draft: Untyped) => {
      const seen = editing.wrap(draft, getRootPath(model.variables));
      returned = action.effect(action.upon === undefined ? seen : seen[action.upon], args);
    });
    if (returned !== undefined) rejectEffectResult(returned);
    const conformed = validateNextState(model.variables, state, after);
    editing.rejectReplacement();
    return conformed;
  });
};

const getRootPath = memoizeByObject(
  (variables: Variables) =>
    new DraftPath({ kind: "record", fields: getVariableSchemas(variables) }),
);

const rejectEffectResult = (returned: unknown): never => {
  if (typeof (returned as Untyped)?.then !== "function") {
    throw new SpecError(
      `expected the effect to return nothing, got ${formatUnknown(returned)}. It edits the draft: (s) => { s.count = 1; }.`,
    );
  }
  (returned as Promise<unknown>).then(undefined, () => {});
  throw new SpecError("the effect is asynchronous. A step is atomic: remove async and await.");
};
