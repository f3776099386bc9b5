/**
 * Vector clocks: they tell whether one event could have influenced another, or neither knows of the other.
 *
 * Stamps are immutable and plain JSON.
 *
 * Source: Fidge, "Timestamps in Message-Passing Systems That Preserve the Partial Ordering", 1988; Mattern, "Virtual Time and Global
 *         States of Distributed Systems", 1989.
 * Spec:   specs/clocks/logical-clocks.ts, with the clock `vector`.
 */

/** How many events of each node are known. A node that is not named has none. */
export type VectorStamp = Readonly<Record<string, number>>;

/** What every node has before its first event. */
const start: VectorStamp = {};

const getCount = (stamp: VectorStamp, node: string): number =>
  Object.hasOwn(stamp, node) ? stamp[node] : 0;

/** A stamp that is after both, or equal to the later one. */
const merge = (one: VectorStamp, other: VectorStamp): VectorStamp =>
  Object.fromEntries(
    Object.keys({ ...one, ...other })
      .sort()
      .map((node) => [node, Math.max(getCount(one, node), getCount(other, node))]),
  );

/** The stamp of the node's next event: after its last one, and after that of the message received, if there is one. */
const next = (last: VectorStamp, node: string, received: VectorStamp = start): VectorStamp =>
  merge(merge(last, received), { [node]: getCount(last, node) + 1 });

/** How the first event is related to the second one. */
const compare = (
  one: VectorStamp,
  other: VectorStamp,
): "before" | "after" | "equal" | "concurrent" => {
  const nodes = Object.keys({ ...one, ...other });
  const isLess = nodes.some((node) => getCount(one, node) < getCount(other, node));
  const isGreater = nodes.some((node) => getCount(one, node) > getCount(other, node));
  if (isLess) return isGreater ? "concurrent" : "before";
  return isGreater ? "after" : "equal";
};

export const vectorClock = { start, next, merge, compare } as const;
