import type { AnySpec } from "../../specs/language/index.ts";
import type { OriginalTextFinder } from "./original.ts";
import { type Colors, NO_COLORS } from "./paint.ts";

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
