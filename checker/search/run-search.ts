// Drives a search, and then its liveness check, in short slices. Between slices the event loop
// runs, limits and the abort signal are checked, and progress is reported.

import { SpecError } from "../../specs/language/spec-error.ts";
import type { Model } from "../model/definition/model.ts";
import { needsStateGraph } from "../model/definition/model.ts";
import { yieldToEventLoop } from "../platform/runtime.ts";
import type { CheckOptions, Progress, StopReason } from "../result.ts";
import type { LivenessFindings } from "./liveness/check-liveness.ts";
import type { Cost, Finding, RunnableSearch, Search, SearchSummary } from "./search.ts";
import { runWithWatchdog, Suspended, WATCHDOG_MS, WatchdogTimeout } from "./watchdog.ts";

/** How a search ended: it completed, found a violation, reached a limit or threw an error. */
export type SearchOutcome = "exhausted" | "violated" | StopReason | { readonly thrown: unknown };

export const SLICE_MS = 50;
const PROGRESS_INTERVAL_MS = 100;
export const MEBIBYTE = 2 ** 20;

/** Runs a search to its end. The returned time counts only the slices, not the pauses. */
export const runSearch = async (
  search: RunnableSearch,
  options: CheckOptions,
  watchdogMs = WATCHDOG_MS,
  betweenSlices: () => void = () => {},
): Promise<{ readonly ending: SearchOutcome; readonly seconds: number }> => {
  const {
    states = Number.POSITIVE_INFINITY,
    memory = Number.POSITIVE_INFINITY,
    seconds: maxSeconds = Number.POSITIVE_INFINITY,
    keepGoing,
    signal,
    onProgress,
  } = options;
  const limits = { states, bytes: memory * MEBIBYTE };
  let elapsedMs = 0;
  let lastProgressAt = performance.now();
  const finish = (ending: SearchOutcome) => ({ ending, seconds: elapsedMs / 1_000 });
  for (;;) {
    if (signal?.aborted) return finish("interrupted");
    if (elapsedMs >= maxSeconds * 1_000) return finish("time");
    const start = performance.now();
    try {
      const slice = Math.min(SLICE_MS, maxSeconds * 1_000 - elapsedMs);
      const status = runWithWatchdog(() => search.advance(slice, limits), watchdogMs);
      elapsedMs += performance.now() - start;
      if (status === "violated" && keepGoing) search.continueAfterViolation();
      // Recovery happens outside the watchdog, because storing millions of states again is slow.
      else if (status === "broken") search.recover();
      else if (status !== "more") return finish(status);
    } catch (thrown) {
      if (thrown instanceof Suspended) {
        search.recover();
        continue;
      }
      elapsedMs += performance.now() - start;
      if (thrown instanceof WatchdogTimeout && search.retryAfterTimeout?.()) continue;
      return finish({
        thrown: thrown instanceof WatchdogTimeout ? search.explainTimeout(thrown) : thrown,
      });
    }
    if (onProgress && performance.now() - lastProgressAt >= PROGRESS_INTERVAL_MS) {
      lastProgressAt = performance.now();
      onProgress(buildProgress(search, elapsedMs / 1_000));
    }
    betweenSlices();
    await yieldToEventLoop();
  }
};

/** Until then, learning the first paths of an action can take most of the time. */
const MIN_SECONDS_FOR_BOTTLENECK = 5;

const findBottleneck = (costs: readonly Cost[], seconds: number): Pick<Progress, "bottleneck"> => {
  if (seconds < MIN_SECONDS_FOR_BOTTLENECK) return {};
  const cost = costs.find(({ milliseconds }) => milliseconds > (1_000 * seconds) / 2);
  if (cost === undefined) return {};
  return { bottleneck: { of: cost.of, share: Math.min(1, cost.milliseconds / 1_000 / seconds) } };
};

export const buildProgress = (
  { states, generated, depth, queue, growth, nodes, unauditedStates, costs }: SearchSummary,
  seconds: number,
): Progress => ({
  states,
  generated,
  depth,
  queue,
  ...(growth === undefined ? {} : { growth }),
  ...(nodes === undefined ? {} : { nodes }),
  ...(unauditedStates === undefined ? {} : { unauditedStates }),
  ...findBottleneck(costs?.() ?? [], seconds),
  seconds,
});

/** The outcome of the liveness check, which a limit or an error may have cut short. */
export interface LivenessOutcome extends LivenessFindings {
  /** Whether every liveness property was checked. */
  readonly isComplete: boolean;
  readonly ending: SearchOutcome;
  readonly seconds: number;
}

export const LIVENESS_NOT_CHECKED: LivenessOutcome = {
  findings: [],
  premisesNeverHeld: [],
  isBounded: false,
  undecided: [],
  isComplete: false,
  ending: "exhausted",
  seconds: 0,
};

/**
 * Checks the liveness properties of an exhausted search. Violations that were found before a limit
 * was reached are still reported.
 */
export const runLiveness = async (
  model: Model,
  search: Search,
  searchSeconds: number,
  options: CheckOptions,
  watchdogMs = WATCHDOG_MS,
): Promise<LivenessOutcome> => {
  if (!needsStateGraph(model)) return { ...LIVENESS_NOT_CHECKED, isComplete: true };
  const { checkLiveness } = await import("./liveness/check-liveness.ts");
  let checking = checkLiveness(model, search);
  let elapsedMs = 0;
  let findings: readonly Finding[] = [];
  const finish = (ending: SearchOutcome): LivenessOutcome => ({
    ...LIVENESS_NOT_CHECKED,
    findings,
    ending,
    seconds: elapsedMs / 1_000,
  });
  for (;;) {
    const start = performance.now();
    try {
      const { done, value } = runWithWatchdog(
        () => advanceUntil(checking, start + SLICE_MS),
        watchdogMs,
      );
      elapsedMs += performance.now() - start;
      if (done)
        return { ...value, isComplete: true, ending: "exhausted", seconds: elapsedMs / 1_000 };
      findings = value.findings ?? [];
      const stop = findStopReason(
        options,
        searchSeconds + elapsedMs / 1_000,
        search.bytes + value.bytes,
      );
      if (stop) return finish(stop);
    } catch (thrown) {
      if (thrown instanceof Suspended) {
        search.recover();
        checking = checkLiveness(model, search);
        continue;
      }
      elapsedMs += performance.now() - start;
      return finish({
        thrown: thrown instanceof WatchdogTimeout ? createTimeoutError(model, thrown) : thrown,
      });
    }
    await yieldToEventLoop();
  }
};

const createTimeoutError = ({ spec }: Model, { message }: Error): SpecError =>
  new SpecError(`${spec.name}: a liveness property ${message}`);

const advanceUntil = <T, R>(work: Generator<T, R>, until: number): IteratorResult<T, R> => {
  for (;;) {
    const step = work.next();
    if (step.done || performance.now() >= until) return step;
  }
};

const findStopReason = (
  { signal, seconds, memory }: CheckOptions,
  elapsedSeconds: number,
  bytes: number,
): StopReason | undefined => {
  if (signal?.aborted) return "interrupted";
  if (seconds !== undefined && elapsedSeconds >= seconds) return "time";
  return memory !== undefined && bytes > memory * MEBIBYTE ? "memory" : undefined;
};
