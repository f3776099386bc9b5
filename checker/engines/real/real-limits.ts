// Finds the numbers whose limit belongs to the design, so that it hides no livelock.
//
// An upload that ends after three chunks is the same code as a duel that a guard ends after three rounds. So only the
// author can tell them apart, by counting the chunks in the goal, or by naming that number in `realLimits`.
import type { Model } from "../../model/definition/model.ts";
import type { NumberField } from "../../model/state/numbers.ts";
import type { PlainState } from "../../model/state/plain-state.ts";
import { recordStateReads } from "../../trace/explain/state-reads.ts";
import { isPathTo } from "./terms.ts";

const removeMeasure = (name: string): string => name.replace(/(\[\])?(\.length|\.size)?$/, "");

/** Whether `realLimits` lists this number, or the length or size of this part of the state. */
export const isRealLimit = ({ instance }: Model, name: string): boolean =>
  (instance.options.realLimits ?? []).some(
    (listed) => removeMeasure(listed) === removeMeasure(name),
  );

/** Selects the numbers that the goal reads in these states. Those of a term's type measure no work. */
export const selectWork = (
  model: Model,
  fields: readonly NumberField[],
  terms: readonly NumberField[],
  states: readonly PlainState[],
): NumberField[] => {
  const [{ of }] = model.liveness;
  const reads = states.flatMap((state) => recordStateReads(model, (watch) => of(watch(state))));
  return fields.filter(
    (field) =>
      terms.every(({ schema }) => schema !== field.schema) &&
      reads.some(({ path }) => isPathTo(path, field)),
  );
};
