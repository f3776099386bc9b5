// Finds the `eventually` properties that hold before any step is taken. The report warns about them.
import type { Model } from "../../model/definition/model.ts";
import type { LivenessTable } from "../liveness-table.ts";

const namesByInstance = new WeakMap<object, readonly string[]>();

/** Returns the names of the properties that checks of the instance have found trivial so far. */
export const getTrivialGoals = (instance: object): readonly string[] =>
  namesByInstance.get(instance) ?? [];

/** A `forEach` counts only if all its cases do: the sender of a broadcast rightly starts at the goal. */
export const recordTrivialGoals = (
  { instance, liveness }: Model,
  tables: readonly LivenessTable[],
  initialStates: readonly number[],
): void => {
  const trivial = new Set(getTrivialGoals(instance));
  for (const { name } of liveness) trivial.add(name);
  for (const [i, { name }] of liveness.entries()) {
    const { kind, met } = tables[i];
    if (kind !== "eventually" || initialStates.some((state) => met[state] === 0))
      trivial.delete(name);
  }
  namesByInstance.set(instance, [...trivial]);
};
