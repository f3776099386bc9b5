import type { AnySpec } from "../../specs/language/index.ts";
import type { Trace } from "../result.ts";
import type { ErrorLocator } from "./error-place.ts";
import type { OriginalTextFinder } from "./original.ts";
import { type Colors, NO_COLORS } from "./paint.ts";
import type { ReceivedLines } from "./received.ts";
import type { DefinitionFinder } from "./source-location.ts";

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
