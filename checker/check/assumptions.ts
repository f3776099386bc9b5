// The `assumes` lines that follow from the spec alone.
import { getProgramChecks } from "../../specs/language/process-metadata.ts";
import type { Model } from "../model/definition/model.ts";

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
