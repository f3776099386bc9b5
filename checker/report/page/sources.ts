// What a page shows of the spec's own text.
import type { AnySpec, Instance } from "../../../specs/language/index.ts";
import type { Trace } from "../../result.ts";
import { around, moduleOf } from "../around.ts";
import { plain } from "../paint.ts";
import { type FindSource, sourceFinder } from "../source-location.ts";
import { whyLines } from "../why-lines.ts";

export interface Sources {
  readonly property: FindSource;
  readonly action: FindSource;
  /** Why a run breaks its property, as the command line says it below the complaint. */
  readonly why: (trace: Trace) => readonly string[];
}

export const noSources: Sources = {
  property: () => undefined,
  action: () => undefined,
  why: () => [],
};

/** Places are relative to `cwd`. */
export const sourcesOfSpec = (instance: Instance<AnySpec>, cwd: string): Sources => {
  const known = { ...around(instance, cwd, plain), again: () => undefined };
  return {
    property: known.source,
    action: sourceFinder(moduleOf(instance), instance.spec, cwd, ["actions"]),
    why: (trace) =>
      trace.kind === undefined
        ? []
        : whyLines(trace, known)
            .slice(1)
            .map((line) => line.replace(/^ {4}/, "")),
  };
};
