/**
 * Hybrid logical clocks: stamps that are near the physical time, and still greater than those of whatever could have influenced the
 * event. Events with the same time are counted.
 *
 * Stamps are immutable and plain JSON.
 *
 * Source: Kulkarni et al., "Logical Physical Clocks", OPODIS 2014.
 * Spec:   specs/clocks/logical-clocks.ts, with the clock `hybrid`.
 */
export interface HybridStamp {
  /** The greatest physical time that was seen at any node. */
  readonly time: number;
  readonly count: number;
  readonly node: string;
}

/** What a node has before its first event. */
const start = (node: string): HybridStamp => ({ time: 0, count: 0, node });

/**
 * The stamp of a node's next event at the physical time `now`, such as `Date.now()`: after its last one, and after that of the message
 * received, if there is one.
 * @throws RangeError where `now` is no time: it would spoil all later stamps.
 */
const next = (last: HybridStamp, now: number, received?: HybridStamp): HybridStamp => {
  if (!(now >= 0 && now <= Number.MAX_SAFE_INTEGER))
    throw new RangeError(`the time is ${now}. Give milliseconds, as Date.now() does.`);
  const seen = received === undefined ? [last] : [last, received];
  const time = Math.max(now, ...seen.map((stamp) => stamp.time));
  const counts = seen.filter((stamp) => stamp.time === time).map(({ count }) => count);
  return { time, count: Math.max(-1, ...counts) + 1, node: last.node };
};

/** For `sort`: negative if the first stamp is less. */
const compare = (one: HybridStamp, other: HybridStamp): number =>
  one.time - other.time ||
  one.count - other.count ||
  Number(one.node > other.node) - Number(one.node < other.node);

export const hybridClock = { start, next, compare } as const;
