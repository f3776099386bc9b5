/**
 * Commit wait: timestamps from clocks that disagree, by no more than is stated, in an order that nobody can find fault with. If one
 * transaction has committed before another begins, wherever that is, its timestamp is smaller.
 *
 * A clock answers with an interval that contains the true time. A transaction takes the latest end as its timestamp, and says that
 * it has committed only once the earliest end has passed that. So it waits for about twice the uncertainty.
 *
 * Source: Corbett et al., "Spanner: Google's Globally-Distributed Database", OSDI 2012, sections 3 and 4.1.2.
 * Spec:   specs/transactions/commit-wait.ts
 */
export interface Interval {
  readonly earliest: number;
  readonly latest: number;
}

export interface UncertainClockOptions {
  /** How far the clock may be off, ahead or behind, in milliseconds. If it ever is further off, the order is not guaranteed. */
  readonly uncertainty: number;
  /** The clock (default: `Date.now`). */
  readonly now?: () => number;
  /** Waits for some milliseconds by that clock (default: a timer). */
  readonly sleep?: (milliseconds: number) => Promise<void>;
}

export interface UncertainClock {
  /** The true time lies in it. */
  now(): Interval;
  /** For a transaction that holds all its locks: greater than the timestamp of any that has committed, and of any given here before. */
  timestamp(): number;
  /** Done when the timestamp is in the past for every clock. Only then tell anybody that the transaction has committed. */
  passed(timestamp: number): Promise<void>;
}

/** @throws RangeError if the uncertainty is not a number of milliseconds. */
export const uncertainClock = (options: UncertainClockOptions): UncertainClock => {
  const { uncertainty, now: read = Date.now, sleep = sleepWithTimer } = options;
  if (!(uncertainty >= 0 && uncertainty < Number.POSITIVE_INFINITY))
    throw new RangeError(
      `uncertainty: expected a number of milliseconds, at least 0, got ${uncertainty}`,
    );
  let last = Number.NEGATIVE_INFINITY;
  const now = (): Interval => {
    const time = read();
    return { earliest: time - uncertainty, latest: time + uncertainty };
  };
  return {
    now,
    timestamp: () => {
      last = Math.max(last + 1, now().latest);
      return last;
    },
    passed: async (timestamp) => {
      for (let { earliest } = now(); earliest <= timestamp; { earliest } = now())
        await sleep(timestamp - earliest + 1);
    },
  };
};

const sleepWithTimer = (milliseconds: number): Promise<void> =>
  new Promise((resolve) => setTimeout(resolve, milliseconds));
