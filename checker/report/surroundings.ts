import type { AnySpec } from "../../specs/language/index.ts";
import type { Trace } from "../result.ts";
import type { FindPlace } from "./error-place.ts";
import type { Original } from "./original.ts";
import { type Paint, plain } from "./paint.ts";
import type { Received } from "./received.ts";
import type { FindSource } from "./source-location.ts";

/** What a report is given beside the result itself. Whatever must be looked up outside comes as a function. */
export interface Surroundings {
  readonly paint: Paint;
  /** By which a state's parts are told apart: maps from records, sets from lists. */
  readonly spec?: AnySpec;
  /** Variables and fields to leave out of runs. */
  readonly hidden?: readonly string[];
  /** Witnesses that the instance declares out of reach. */
  readonly outOfReach?: readonly string[] | undefined;
  readonly source: FindSource;
  /** What the steps of a run received that no change of the state tells. */
  readonly received?: (trace: Trace, hidden?: readonly string[]) => Received;
  readonly place?: FindPlace;
  readonly original?: Original;
  /** What is said of replaying a trace: the command, or why there is none. */
  readonly again: (trace: Trace) => string | undefined;
}

export const nothingKnown: Surroundings = {
  paint: plain,
  source: () => undefined,
  again: () => undefined,
};
