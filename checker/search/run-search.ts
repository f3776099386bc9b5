import { SpecError } from "../../specs/language/spec-error.ts";
import type { Model } from "../model/definition/model.ts";
import { hasLiveness } from "../model/definition/model.ts";
import type { CheckOptions, Progress, Stop } from "../result.ts";
import type { Finding, Search, SearchSummary } from "./search.ts";
import { runWithWatchdog, Suspended, WATCHDOG_MS, WatchdogTimeout } from "./watchdog.ts";

/** How a search ended: by itself, by a limit, or with an error that it threw. */
export type SearchOutcome = "exhausted" | "violated" | Stop | { readonly thrown: unknown };

export const SLICE_MS = 50;
const PROGRESS_INTERVAL_MS = 100;
export const MEBIBYTE = 2 ** 20;

/**
 * Runs a search to its end in slices. Between them whoever waits for an event gets its turn, and limits, the signal and
 * progress have theirs. The seconds are those of the slices alone.
 */
export const runSearch = async (
  search: Search,
  options: CheckOptions,
  patience = WATCHDOG_MS,
  betweenSlices: () => void = () => {},
): Promise<{ readonly ending: SearchOutcome; readonly seconds: number }> => {
  const {
    states = Number.POSITIVE_INFINITY,
    memory = Number.POSITIVE_INFINITY,
    seconds: most = Number.POSITIVE_INFINITY,
    keepGoing,
    signal,
    onProgress,
  } = options;
  const limits = { states, bytes: memory * MEBIBYTE };
  let spent = 0;
  let told = performance.now();
  const ended = (ending: SearchOutcome) => ({ ending, seconds: spent / 1_000 });
  for (;;) {
    if (signal?.aborted) return ended("interrupted");
    if (spent >= most * 1_000) return ended("time");
    const start = performance.now();
    try {
      const slice = Math.min(SLICE_MS, most * 1_000 - spent);
      const came = runWithWatchdog(() => search.advance(slice, limits), patience);
      spent += performance.now() - start;
      if (came === "violated" && keepGoing) search.continueAfterViolation();
      // To store many millions of states again takes longer than a slice may.
      else if (came === "broken") search.recover();
      else if (came !== "more") return ended(came);
    } catch (thrown) {
      if (thrown instanceof Suspended) {
        search.recover();
        continue;
      }
      spent += performance.now() - start;
      return ended({
        thrown: thrown instanceof WatchdogTimeout ? search.explainTimeout(thrown) : thrown,
      });
    }
    if (onProgress && performance.now() - told >= PROGRESS_INTERVAL_MS) {
      told = performance.now();
      onProgress(buildProgress(search, spent / 1_000));
    }
    betweenSlices();
    await new Promise((resolve) => setImmediate(resolve));
  }
};

export const buildProgress = (
  { states, generated, depth, queue, growth }: SearchSummary,
  seconds: number,
): Progress => ({
  states,
  generated,
  depth,
  queue,
  ...(growth === undefined ? {} : { growth }),
  seconds,
});

/** What came of the liveness properties; a limit or an error may have come first. */
export interface LivenessOutcome {
  readonly findings: readonly Finding[];
  /** Of what `leadsTo` something else: what held in no state. */
  readonly premisesNeverHeld: readonly string[];
  /** Whether all are decided. */
  readonly isComplete: boolean;
  readonly ending: SearchOutcome;
  readonly seconds: number;
}

export const LIVENESS_NOT_CHECKED: LivenessOutcome = {
  findings: [],
  premisesNeverHeld: [],
  isComplete: false,
  ending: "exhausted",
  seconds: 0,
};

/**
 * Decides the liveness of a search that is exhausted, in slices, as the search was run itself. What is found broken before a
 * limit comes stands.
 */
export const runLiveness = async (
  model: Model,
  search: Search,
  spentBefore: number,
  options: CheckOptions,
  patience = WATCHDOG_MS,
): Promise<LivenessOutcome> => {
  if (!hasLiveness(model)) return { ...LIVENESS_NOT_CHECKED, isComplete: true };
  const { checkLiveness: decideLiveness } = await import("./liveness/check-liveness.ts");
  let deciding = decideLiveness(model, search);
  let spent = 0;
  let findings: readonly Finding[] = [];
  const ended = (ending: SearchOutcome): LivenessOutcome => ({
    ...LIVENESS_NOT_CHECKED,
    findings,
    ending,
    seconds: spent / 1_000,
  });
  for (;;) {
    const start = performance.now();
    try {
      const { done, value } = runWithWatchdog(
        () => advanceUntil(deciding, start + SLICE_MS),
        patience,
      );
      spent += performance.now() - start;
      if (done) return { ...value, isComplete: true, ending: "exhausted", seconds: spent / 1_000 };
      findings = value.findings ?? [];
      const stop = findStopReason(options, spentBefore + spent / 1_000, search.bytes + value.bytes);
      if (stop) return ended(stop);
    } catch (thrown) {
      if (thrown instanceof Suspended) {
        search.recover();
        deciding = decideLiveness(model, search);
        continue;
      }
      spent += performance.now() - start;
      return ended({
        thrown: thrown instanceof WatchdogTimeout ? createTimeoutError(model, thrown) : thrown,
      });
    }
    await new Promise((resolve) => setImmediate(resolve));
  }
};

const createTimeoutError = ({ spec }: Model, { message }: Error): SpecError =>
  new SpecError(`${spec.name}: what is promised ${message}`);

const advanceUntil = <T, R>(work: Generator<T, R>, until: number): IteratorResult<T, R> => {
  for (;;) {
    const step = work.next();
    if (step.done || performance.now() >= until) return step;
  }
};

const findStopReason = (
  { signal, seconds, memory }: CheckOptions,
  spent: number,
  bytes: number,
): Stop | undefined => {
  if (signal?.aborted) return "interrupted";
  if (seconds !== undefined && spent >= seconds) return "time";
  return memory !== undefined && bytes > memory * MEBIBYTE ? "memory" : undefined;
};
