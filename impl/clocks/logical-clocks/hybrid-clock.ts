/**
 * Hybrid logical clocks. A stamp stays close to physical time, and is still greater than the stamp
 * of every event that happened before it. A counter orders events that have the same time.
 *
 * Source: Kulkarni et al., "Logical Physical Clocks", OPODIS 2014.
 * Spec:   specs/clocks/logical-clocks/logical-clocks.ts, with the clock `hybrid`.
 */

/** The timestamp of an event under a hybrid logical clock. It is immutable, plain JSON. */
export interface HybridStamp {
  /** The greatest physical time that the node has read or received. */
  readonly time: number;
  /** Orders events that have the same `time`. */
  readonly count: number;
  /** The node at which the event happened. It breaks ties. */
  readonly node: string;
}

/** Returns the stamp that a node holds before its first event. */
const start = (node: string): HybridStamp => ({ time: 0, count: 0, node });

/**
 * Returns the stamp of a node's next event at physical time `now`, such as `Date.now()`. It is
 * greater than the node's `last` stamp and than the stamp of the `received` message, if any.
 * @throws RangeError if `now` is not a valid time, since that would corrupt all later stamps.
 */
const next = (last: HybridStamp, now: number, received?: HybridStamp): HybridStamp => {
  if (!(now >= 0 && now <= Number.MAX_SAFE_INTEGER))
    throw new RangeError(`${now} is not a valid time. Pass milliseconds, as from Date.now().`);
  const stamps = received === undefined ? [last] : [last, received];
  const time = Math.max(now, ...stamps.map((stamp) => stamp.time));
  const counts = stamps.filter((stamp) => stamp.time === time).map(({ count }) => count);
  return { time, count: Math.max(-1, ...counts) + 1, node: last.node };
};

/** Orders stamps for `sort`: the result is negative if `a` is earlier than `b`. */
const compare = (a: HybridStamp, b: HybridStamp): number =>
  a.time - b.time || a.count - b.count || Number(a.node > b.node) - Number(a.node < b.node);

/** A hybrid logical clock: its stamps respect causality and stay close to physical time. */
export const hybridClock = { start, next, compare } as const;
