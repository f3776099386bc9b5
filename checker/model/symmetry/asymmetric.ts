import { SpecError } from "../../../specs/language/spec-error.ts";
import type { Arguments, Model, ModelAction } from "../definition/model.ts";
import { formatStep } from "../semantics/step-text.ts";

export const ASYMMETRY_ADVICE =
  "Treat them alike there, take them off symmetric, or search without symmetry.";

/** What says something else of a state or a step when two ids are exchanged. */
export const createAsymmetricResultError = (what: string, said: string): SpecError =>
  new SpecError(
    `${what} is not symmetric: it says something else when ${said} are exchanged. ${ASYMMETRY_ADVICE}`,
  );

/** What cannot be done, or does something else, when two ids are exchanged. */
export const createAsymmetricStepError = (
  model: Model,
  action: ModelAction,
  args: Arguments,
  said: string,
): SpecError =>
  new SpecError(
    `${formatStep(model, action, args)} is not symmetric: with ${said} exchanged, in the state and in the arguments, it cannot be taken, or leads elsewhere. ${ASYMMETRY_ADVICE}`,
  );

/** No run of the spec does what was found up to symmetry: something tells ids apart that no sample came upon. */
export const createAsymmetricTraceError = (
  { spec }: Model,
  property: string | undefined,
): SpecError =>
  new SpecError(
    property === undefined
      ? `${spec.name} is not symmetric: a run that was found up to symmetry is none of the spec's. ${ASYMMETRY_ADVICE}`
      : `${spec.name}: ${property} is not symmetric: at the end of a run it says something else when ids are exchanged. ${ASYMMETRY_ADVICE}`,
  );
