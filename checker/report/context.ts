import type { AnySpec, Instance } from "../../specs/language/index.ts";
import { DECLARED } from "../../specs/language/spec.ts";
import type { Trace } from "../result.ts";
import { type Colors, NO_COLORS } from "./colors.ts";
import { createDefinitionFinder, type DefinitionFinder } from "./source/definitions.ts";
import { createErrorLocator, type ErrorLocator, findCallerFile } from "./source/error-location.ts";
import { createOriginalTextFinder, type OriginalTextFinder } from "./source/original-text.ts";
import { createReceivedFormatter, type ReceivedLines } from "./trace-text.ts";

/** What a report is given beside the result itself. Whatever must be looked up outside comes as a function. */
export interface ReportContext {
  readonly colors: Colors;
  /** By which a state's parts are told apart: maps from records, sets from lists. */
  readonly spec?: AnySpec;
  /** Variables and fields to leave out of runs. */
  readonly hidden?: readonly string[];
  /** Witnesses that the instance declares out of reach. */
  readonly outOfReach?: readonly string[] | undefined;
  readonly findDefinition: DefinitionFinder;
  /** What the steps of a run received that no change of the state tells. */
  readonly formatReceived?: (trace: Trace, hidden?: readonly string[]) => ReceivedLines;
  readonly locateError?: ErrorLocator;
  readonly findOriginal?: OriginalTextFinder;
  /** What is said of replaying a trace: the command, or why there is none. */
  readonly getReplayCommand: (trace: Trace) => string | undefined;
}

export const EMPTY_CONTEXT: ReportContext = {
  colors: NO_COLORS,
  findDefinition: () => undefined,
  getReplayCommand: () => undefined,
};

/** What a report of conformance is given beside what it reports. */
export interface ConformanceContext {
  readonly colors: Colors;
  /** By which a state's parts are told apart: sets from lists. */
  readonly spec?: AnySpec;
  /** Where the code under test threw. */
  readonly locateError?: (stack: string | undefined) => string | undefined;
  readonly findOriginal: OriginalTextFinder;
}

export const EMPTY_CONFORMANCE_CONTEXT: ConformanceContext = {
  colors: NO_COLORS,
  findOriginal: () => undefined,
};

/** What a report on an instance is given beside the result, wherever the instance was made. */
export const createReportContext = (
  instance: Instance<AnySpec>,
  cwd: string,
  paint: Colors,
): Omit<ReportContext, "getReplayCommand"> => {
  const module = findInstanceModule(instance);
  return {
    colors: paint,
    spec: instance.spec,
    outOfReach: instance.options.outOfReach,
    formatReceived: createReceivedFormatter(instance),
    findDefinition: createDefinitionFinder(module, instance.spec, cwd),
    findOriginal: createOriginalTextFinder(module),
    locateError: createErrorLocator(instance, module, cwd),
  };
};

/** The module of the instance, or else the one in which its spec is declared. */
export const findInstanceModule = ({ address, spec }: Instance<AnySpec>): string | undefined => {
  if (address !== undefined) return address.module;
  const { [DECLARED]: declared } = spec as { readonly [DECLARED]?: Error };
  return findCallerFile(declared?.stack);
};
