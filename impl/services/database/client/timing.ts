/** Time and chance: a client decides nothing by them but how long it waits. */
export interface Timing {
  /** Milliseconds. */
  now(): number;
  sleep(milliseconds: number): Promise<void>;
  /** Runs it again and again, until the returned function is called. */
  every(milliseconds: number, run: () => void): () => void;
  /** From 0 to 1. */
  random(): number;
}

export const realTime: Timing = {
  now: Date.now,
  sleep: (milliseconds) => new Promise((resolve) => setTimeout(resolve, milliseconds)),
  every: (milliseconds, run) => {
    const timer = setInterval(run, milliseconds);
    return () => clearInterval(timer);
  },
  random: Math.random,
};

/** Waits longer each time, and not as long as others do. */
export const backoff = async (
  { time }: { readonly time: Timing },
  turn: number,
  most = 200,
): Promise<void> => {
  const longest = Math.min(2 ** Math.min(turn, 16), most);
  await time.sleep(longest * (0.5 + time.random() / 2));
};

/** All of them have ended before the first error is thrown: none does anything afterwards. */
export const awaitAll = async (promises: readonly Promise<void>[]): Promise<void> => {
  const ended = await Promise.allSettled(promises);
  for (const one of ended) if (one.status === "rejected") throw one.reason;
};
