// The option `faultsWithin`. To a search it is one more bound of `within`, and always the last, so that
// any other bound cuts a step off first. Only the checks of liveness look beyond it.
import { FAULT_BOUND, hasFaultBound, type Model } from "../definition/model.ts";
import { areLimitsLifted, runWithoutLimits } from "../schema/bounds.ts";
import { listNumberFields, type NumberField } from "../state/numbers.ts";
import { findCutStep } from "./overflow.ts";

/** Returns a model in which that bound cuts off only the steps that do not fit the types. */
export const liftFaultBound = (model: Model): Model => {
  if (!hasFaultBound(model)) return model;
  // Only the result of such a step is evaluated with the limits lifted (overflow.ts).
  const fitsTypes = { name: FAULT_BOUND, holds: () => !areLimitsLifted() };
  return { ...model, within: [...model.within.slice(0, -1), fitsTypes] };
};

/** Returns the number for which a step has no value left, if no other bound cuts that step off. */
export const findExhaustedNumber = (
  ...step: Parameters<typeof findCutStep>
): NumberField | undefined => {
  const cut = findCutStep(...step);
  if (cut?.bound !== FAULT_BOUND) return undefined;
  const isExhausted = (field: NumberField) => field.readHighest(cut.after) > field.end;
  return runWithoutLimits(() => listNumberFields(step[0].variables).find(isExhausted))[0];
};
