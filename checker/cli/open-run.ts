import { resolve } from "node:path";
import { SpecError } from "../../specs/language/spec-error.ts";
import { buildModel } from "../model/definition/build-model.ts";
import { formatAction } from "../report/value-text.ts";
import type { Trace } from "../result.ts";
import { importItfRun } from "../trace/itf-import.ts";
import type { TargetSources } from "./catalogue.ts";
import type { AnyInstance } from "./exports.ts";
import { findTargets } from "./find-targets.ts";
import { quoteForShell } from "./quoted.ts";
import { readItf, readTrace } from "./read-trace.ts";
import { findTraceInstance } from "./traced-instance.ts";

interface LoadedTrace {
  readonly trace: Trace;
  readonly instance: AnyInstance;
}

/** A run from a file, with the instance that it is of. */
export const loadTrace = async (
  file: string,
  target: string | undefined,
  places: TargetSources,
): Promise<LoadedTrace> => {
  const itf = readItf(file, places.cwd);
  if (itf === undefined) {
    const trace = readTrace(file, places.cwd);
    return {
      trace,
      instance: await findTraceInstance(
        trace,
        { file: resolve(places.cwd, file), ...(target && { target }) },
        places,
      ),
    };
  }
  const head = itf["#meta"]?.quorate as Trace | undefined;
  if (target === undefined && typeof head?.target !== "string")
    throw new SpecError(
      `${file} does not say of which spec it is. Name it: quorate replay ${quoteForShell(file)} path/to/spec.ts#export`,
    );
  const instances =
    target === undefined
      ? [await findTraceInstance(head!, { file: resolve(places.cwd, file) }, places)]
      : await findTargets({ targets: [target] }, places);
  // A run has no constants: of several instances, the first that can take it.
  const refusals: SpecError[] = [];
  for (const instance of instances) {
    try {
      return {
        trace: importItfRun(itf, buildModel(instance, undefined, false), formatAction),
        instance,
      };
    } catch (error) {
      if (!(error instanceof SpecError)) throw error;
      refusals.push(error);
    }
  }
  throw new SpecError(
    `${file}: ${[...new Set(refusals.map(({ message }) => message))].join("\n")}`,
  );
};
