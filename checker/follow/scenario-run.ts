// The interface of a running scenario for `follow`. `quorate/async` provides it when it is
// imported, so that `quorate` itself does not have to load the scheduler.
import type { AnySpec, Instance } from "../../specs/language/index.ts";
import type { Matcher, MatcherOptions } from "../conform/watch.ts";
import type { FollowError } from "./types.ts";

export interface AttachedMatcher<D extends AnySpec> {
  readonly matcher: Matcher<D>;
  /** Must be called after each step of the matcher. */
  readonly recordStep: (describe: () => string) => void;
}

/** One schedule of a scenario. */
export interface ScenarioRun {
  /** Whether the search has moved on. Another run may then be using the matcher. */
  isOver(): boolean;
  /** Runs a function with the real clocks and files. */
  runOutside<T>(work: () => T): T;
  attach(instance: Instance<AnySpec>, options: MatcherOptions<AnySpec>): AttachedMatcher<AnySpec>;
  assume(assumption: string): void;
  /** The search keeps only the first warning about each subject. */
  warnOnce(subject: string, describe: () => string): void;
  /** The faults of this schedule, `slow` for a slow step, and `horizon` if it left timers unfired. */
  listDisturbances(): readonly string[];
  atEnd(check: () => void): void;
  fail(error: FollowError): void;
}

let finder: (() => ScenarioRun | undefined) | undefined;

export const setScenarioFinder = (find: () => ScenarioRun | undefined): void => {
  finder = find;
};

/** Returns the run that the calling code belongs to, if any. */
export const findScenarioRun = (): ScenarioRun | undefined => finder?.();
