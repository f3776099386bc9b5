import type { Obligation } from "../../specs/language/property.ts";
import type { Model } from "../model/definition/model.ts";
import { getStateKey } from "../model/semantics/key-of.ts";
import type { PlainState } from "../model/semantics/plain.ts";
import { applyAction, argumentsOf, enabled } from "../model/semantics/step.ts";
import type { Trace } from "../result.ts";
import { violatesAbstractFairness } from "../search/liveness/abstract-fairness.ts";
import { StepLabels } from "../search/liveness/labels.ts";
import { ReplayMismatch } from "./replay-steps.ts";
import type { SpecRun } from "./retrace.ts";

/** Confirms that a run goes round for ever, that it is fair, and that it breaks the property. */
export const confirmLasso = (
  model: Model,
  { initial, steps }: SpecRun,
  { property, loop }: Trace,
): void => {
  const states = [initial, ...steps.map(({ after }) => after)];
  if (loop === undefined || !Object.hasOwn(states, loop))
    throw new ReplayMismatch("the run does not say where it goes back to.");
  const key = (state: PlainState) => getStateKey(model.variables, state);
  if (key(states[loop]) !== key(states[states.length - 1]))
    throw new ReplayMismatch(
      `the run does not come back to the state of step ${loop}.`,
      states.length - 1,
    );
  const unfair = findStarvedActions(model, states.slice(loop), steps.slice(loop));
  if (unfair !== undefined)
    throw new ReplayMismatch(`the run is not fair: ${unfair} is put off for ever.`, loop);
  if (!violatesLiveness(model, property, states, loop))
    throw new ReplayMismatch(`${property} is as it should be.`, states.length - 1);
};

/** Fair actions that such a round never takes, though it could always, or, where fairness is strong, though it sometimes could. */
const findStarvedActions = (
  model: Model,
  round: readonly PlainState[],
  steps: SpecRun["steps"],
): string | undefined => {
  const labels = new StepLabels(model);
  const key = (state: PlainState) => getStateKey(model.variables, state);
  // A step that changes nothing is none of its action.
  const changes = steps.filter(({ before, after }) => key(before) !== key(after));
  const labelled = changes.map(({ action, args }) => labels.intern(action.index, args));
  const labelsAt = round.map((state) => listEnabledLabels(model, labels, state));
  const { kinds, constraintsOf } = labels.fairness();
  const constraintsIn = (some: readonly number[]) =>
    new Set(some.flatMap((label) => constraintsOf[label]));
  const taken = constraintsIn(labelled);
  const enabledAt = labelsAt.map(constraintsIn);
  const unfair = kinds.findIndex(
    (kind, constraint) =>
      !taken.has(constraint) &&
      (kind === "weak"
        ? enabledAt.every((at) => at.has(constraint))
        : enabledAt.some((at) => at.has(constraint))),
  );
  if (unfair < 0) return undefined;
  return labels
    .declarationOf(unfair)
    .actions.map(({ action }) => model.actions[action].name)
    .join(" or ");
};

/** The labels of what can be done in a state and changes it. */
const listEnabledLabels = (model: Model, labels: StepLabels, state: PlainState): number[] => {
  const key = getStateKey(model.variables, state);
  const found = new Set<number>();
  for (const action of model.actions) {
    for (const args of argumentsOf(model, action, state)) {
      if (!enabled(model, action, state, args)) continue;
      if (getStateKey(model.variables, applyAction(model, action, state, args)) !== key)
        found.add(labels.intern(action.index, args));
    }
  }
  return [...found];
};

const violatesLiveness = (
  model: Model,
  property: string | undefined,
  states: readonly PlainState[],
  loop: number,
): boolean => {
  const refinement = model.fairRefinements.find(({ name }) => name === property);
  if (refinement !== undefined)
    return violatesAbstractFairness(model, refinement, states.slice(loop));
  // Of a property for each value any of them will do.
  return model.liveness.some(
    ({ name, of }) => name === property && violatesObligation(states.map(of), loop),
  );
};

const violatesObligation = (said: readonly Obligation[], loop: number): boolean => {
  const unmet = (from: number) => said.slice(from).every(({ met }) => !met);
  switch (said[0].kind) {
    case "eventually":
      return unmet(0);
    case "leadsTo":
      return (
        said.some(({ raised }, i) => raised && i <= loop && unmet(i)) ||
        (unmet(loop) && said.slice(loop).some(({ raised }) => raised))
      );
    case "infinitelyOften":
      return unmet(loop);
    case "eventuallyAlways":
      return said.slice(loop).some(({ met }) => !met);
  }
};
