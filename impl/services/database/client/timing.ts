// Helpers for waiting: a replaceable clock, backoff, and waiting for several tasks.

/** The client's clock and randomness, which tests replace. They affect only how long it waits. */
export interface Timing {
  /** Returns the time in milliseconds. */
  now(): number;
  sleep(milliseconds: number): Promise<void>;
  /** Calls `run` periodically, until the returned function is called. */
  every(milliseconds: number, run: () => void): () => void;
  /** Returns a number from 0 to 1. */
  random(): number;
}

/** It looks the globals up at each call, so that it follows a fake clock that is installed later. */
export const realTime: Timing = {
  now: () => Date.now(),
  sleep: (milliseconds) => new Promise((resolve) => setTimeout(resolve, milliseconds)),
  every: (milliseconds, run) => {
    const timer = setInterval(run, milliseconds);
    return () => clearInterval(timer);
  },
  random: () => Math.random(),
};

/** Sleeps with exponential backoff and jitter. */
export const backoff = async (
  { time }: { readonly time: Timing },
  retry: number,
  maxMs = 200,
): Promise<void> => {
  const limitMs = Math.min(2 ** Math.min(retry, 16), maxMs);
  await time.sleep(limitMs * (0.5 + time.random() / 2));
};

/** Like `Promise.all`, but throws only after all have settled, so that none has effects later. */
export const awaitAll = async (promises: readonly Promise<void>[]): Promise<void> => {
  const results = await Promise.allSettled(promises);
  for (const result of results) if (result.status === "rejected") throw result.reason;
};
