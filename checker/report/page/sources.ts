// What a page shows of the spec's own text.
import type { AnySpec, Instance } from "../../../specs/language/index.ts";
import type { Trace } from "../../result.ts";
import { createReportContext, findInstanceModule } from "../around.ts";
import { NO_COLORS } from "../paint.ts";
import { createDefinitionFinder, type DefinitionFinder } from "../source-location.ts";
import { explainViolation } from "../why-lines.ts";

export interface PageSources {
  readonly property: DefinitionFinder;
  readonly action: DefinitionFinder;
  /** Why a run breaks its property, as the command line says it below the complaint. */
  readonly why: (trace: Trace) => readonly string[];
}

export const NO_SOURCES: PageSources = {
  property: () => undefined,
  action: () => undefined,
  why: () => [],
};

/** Places are relative to `cwd`. */
export const createPageSources = (instance: Instance<AnySpec>, cwd: string): PageSources => {
  const known = { ...createReportContext(instance, cwd, NO_COLORS), again: () => undefined };
  return {
    property: known.findDefinition,
    action: createDefinitionFinder(findInstanceModule(instance), instance.spec, cwd, ["actions"]),
    why: (trace) =>
      trace.kind === undefined
        ? []
        : explainViolation(trace, known)
            .slice(1)
            .map((line) => line.replace(/^ {4}/, "")),
  };
};
