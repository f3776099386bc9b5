// Finds faults that a violation needs forever, so that `finitelyOften` would make the property hold.
import { isPartEffect } from "../../../specs/language/process-metadata.ts";
import { isClock } from "../../model/definition/fairness.ts";
import type { Model, ModelAction } from "../../model/definition/model.ts";
import type { Counterexample } from "./fairness-advice.ts";
import type { ArgumentLabels } from "./labels.ts";

/** Either the model with enough finite actions, or a counterexample that needs no further fault. */
export type FaultOutcome<Case> = { readonly assuming: Model } | Counterexample<Case>;

/** Only its name tells a timeout from the protocol's other actions. */
const TIMEOUT_NAME = /time[sd]?[-_ ]?out|expir/i;

const isFault = ({ spec }: Model, { name, environment }: ModelAction): boolean =>
  environment || isPartEffect(spec.actions[name].effect) || TIMEOUT_NAME.test(name);

const hasFairness = ({ fairness }: Model, index: number): boolean =>
  fairness.some((fair) => fair.actions.some(({ action }) => action === index));

/**
 * Whether only the early steps of a fault should end, because the design may wait for the others.
 * A fair action of the environment may be a clock that is not marked as one.
 */
const mayBeAwaited = (model: Model, action: ModelAction): boolean => {
  if (isClock(model.spec, action)) return true;
  const declared = model.spec.actions[action.name];
  if ("fault" in declared || isPartEffect(declared.effect)) return false;
  return !action.environment || hasFairness(model, action.index);
};

/**
 * Assumes that the faults in the loop of each counterexample end, until none is left. Then it takes
 * back those that are not needed. `findCounterexample` checks a model with other finite actions.
 */
export function* findEndlessFaults<Case>(
  model: Model,
  labels: ArgumentLabels,
  first: Counterexample<Case>,
  findCounterexample: (assuming: Model) => Generator<undefined, Counterexample<Case> | undefined>,
): Generator<undefined, FaultOutcome<Case>> {
  const assume = (faults: readonly number[]): Model => ({
    ...model,
    finiteActions: [...model.finiteActions, ...faults],
    earlyActions: [
      ...model.earlyActions,
      ...faults.filter((fault) => mayBeAwaited(model, model.actions[fault])),
    ],
  });
  let faults: number[] = [];
  for (let found: Counterexample<Case> | undefined = first; found !== undefined; ) {
    const { finiteActions, earlyActions } = assume(faults);
    const repeated = new Set(found.lasso.cycle.labels.map((label) => labels.actionOf(label)));
    // A fault outside the loop can also keep the design waiting, and so let time pass.
    const suspects = earlyActions.some((action) => repeated.has(action))
      ? model.actions.keys()
      : repeated;
    const added = [...suspects].filter(
      (action) => isFault(model, model.actions[action]) && !finiteActions.includes(action),
    );
    if (added.length === 0) return found;
    faults.push(...added);
    found = yield* findCounterexample(assume(faults));
  }
  // A loop of crashes and recoveries ends with either, but the crash is the one to name.
  for (const fault of [...faults].sort(
    (one, other) => rankFault(model, one) - rankFault(model, other),
  )) {
    const fewer = faults.filter((other) => other !== fault);
    if (fewer.length > 0 && !(yield* findCounterexample(assume(fewer)))) faults = fewer;
  }
  return { assuming: assume(faults) };
}

/** Names the expiries in a loop that `findEndlessFaults` could not end. Ticks are meant to go on. */
export const listForcedFaults = (
  { spec, actions }: Model,
  labels: ArgumentLabels,
  { lasso }: Counterexample<unknown>,
): string[] =>
  [...new Set(lasso.cycle.labels.map((label) => actions[labels.actionOf(label)].name))].filter(
    (name) => isPartEffect(spec.actions[name].effect) && name.endsWith("Expires"),
  );

/** Ranks an action by how surely it is a fault, and not a recovery or a client's request. */
const rankFault = (model: Model, index: number): number => {
  const { name, environment } = model.actions[index];
  if ("fault" in model.spec.actions[name]) return 3;
  if (!environment) return 2;
  return hasFairness(model, index) ? 0 : 1;
};
