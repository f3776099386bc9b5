import type { CheckOptions, Progress, Stop } from "../result.ts";
import { NeverCameBack, PATIENCE, patiently, Suspended } from "./patience.ts";
import type { Search, Searched } from "./search.ts";

/** How a search ended: by itself, by a limit, or with an error that it threw. */
export type Ending = "exhausted" | "violated" | Stop | { readonly thrown: unknown };

export const SLICE = 50;
const BETWEEN_PROGRESS = 100;
export const MEBIBYTE = 2 ** 20;

/**
 * Runs a search to its end in slices. Between them whoever waits for an event gets its turn, and limits, the signal and
 * progress have theirs. The seconds are those of the slices alone.
 */
export const runSearch = async (
  search: Search,
  options: CheckOptions,
  patience = PATIENCE,
  betweenSlices: () => void = () => {},
): Promise<{ readonly ending: Ending; readonly seconds: number }> => {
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
  const ended = (ending: Ending) => ({ ending, seconds: spent / 1_000 });
  for (;;) {
    if (signal?.aborted) return ended("interrupted");
    if (spent >= most * 1_000) return ended("time");
    const start = performance.now();
    try {
      const slice = Math.min(SLICE, most * 1_000 - spent);
      const came = patiently(() => search.advance(slice, limits), patience);
      spent += performance.now() - start;
      if (came === "violated" && keepGoing) search.goOn();
      // To store many millions of states again takes longer than a slice may.
      else if (came === "broken") search.resume();
      else if (came !== "more") return ended(came);
    } catch (thrown) {
      if (thrown instanceof Suspended) {
        search.resume();
        continue;
      }
      spent += performance.now() - start;
      return ended({ thrown: thrown instanceof NeverCameBack ? search.stuck(thrown) : thrown });
    }
    if (onProgress && performance.now() - told >= BETWEEN_PROGRESS) {
      told = performance.now();
      onProgress(progressOf(search, spent / 1_000));
    }
    betweenSlices();
    await new Promise((resolve) => setImmediate(resolve));
  }
};

export const progressOf = (
  { states, generated, depth, queue, growth }: Searched,
  seconds: number,
): Progress => ({
  states,
  generated,
  depth,
  queue,
  ...(growth === undefined ? {} : { growth }),
  seconds,
});
