// The `assumes` lines that follow from the spec alone.
import { getProgramChecks } from "../../specs/language/process-metadata.ts";
import { ASSUMES_RESEND } from "../../specs/language/processes/fault.ts";
import type { Model } from "../model/definition/model.ts";

const COPY_AT_END = "puts its copy at the end of the queue";

/** Whether the assumption may be the cause of a counterexample. Most can only hide one. */
export const mayCauseViolation = (assumption: string): boolean => assumption.includes(COPY_AT_END);

/** The place of a copy can cause a violation as well as hide one, so every verdict names it. */
const describeDuplicates = ({ actions, spec }: Model): string[] =>
  actions
    .filter(({ name }) => ASSUMES_RESEND in Object(spec.actions[name]))
    .map(
      ({ name }) =>
        `${name} ${COPY_AT_END}, so A, B arrives as A, B, A and never as A, A, B; to choose, give duplicates inPlace: true or false, or add an action for each`,
    );

/** These can cause a violation as well as hide one, so they stand beside every verdict. */
export const listStandingAssumptions = (model: Model): string[] => describeDuplicates(model);

/** Lists what a finished search assumes about the parts of a program. */
export const listProgramAssumptions = (model: Model, hasCheckedDeadlines: boolean): string[] => {
  const checks = getProgramChecks(model.spec);
  return [
    ...checks.assumptions,
    ...(hasCheckedDeadlines ? [] : checks.clocks).map(
      ({ part }) =>
        `no deadline of ${part} stops time forever; to check that, use the default engine on one machine, with all properties and no symmetry`,
    ),
  ];
};
