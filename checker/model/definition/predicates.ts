// What a model asks of its states and of its steps: whoever samples asks all of it.
import type { Model, Refinement } from "./model.ts";

/** Of states: properties, bounds, and whether they are terminal. */
export const listStatePredicates = ({
  invariants,
  witnesses,
  within,
  terminal,
}: Model): Model["within"] => [
  ...invariants,
  ...witnesses,
  ...within,
  ...(terminal ? [{ name: "terminal", holds: terminal }] : []),
];

/** Of steps: properties and bounds. Of what stands for a refinement its mapping, and the other spec, are to be asked instead. */
export const listStepPredicates = ({ steps, allow }: Model): Model["allow"] => [
  ...steps.filter(({ refines }) => refines === undefined),
  ...allow,
];

/** Refinements, also those that properties of steps stand for. */
export const listRefinements = ({ refinements, steps }: Model): readonly Refinement[] => [
  ...refinements,
  ...steps.flatMap(({ refines }) => refines ?? []),
];

/** The model with its refinements as such, where properties of steps stand for them. */
export const restoreRefinements = (model: Model): Model => ({
  ...model,
  steps: model.steps.filter(({ refines }) => refines === undefined),
  refinements: listRefinements(model),
});
