import type { CheckOptions, Progress, Stop } from "../result.ts";
import { runWithWatchdog, Suspended, WATCHDOG_MS, WatchdogTimeout } from "./patience.ts";
import type { Search, SearchSummary } from "./search.ts";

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
