/**
 * Vector clocks. Comparing two stamps tells whether one event happened before the other, or the two
 * are concurrent.
 *
 * Source: Fidge, "Timestamps in Message-Passing Systems That Preserve the Partial Ordering", 1988;
 *         Mattern, "Virtual Time and Global States of Distributed Systems", 1989.
 * Spec:   specs/clocks/logical-clocks/logical-clocks.ts, with the clock `vector`.
 */

/** The number of known events of each node; a missing node has 0. It is immutable, plain JSON. */
export type VectorStamp = Readonly<Record<string, number>>;

/** The stamp that every node holds before its first event. */
const start: VectorStamp = {};

const getCount = (stamp: VectorStamp, node: string): number =>
  Object.hasOwn(stamp, node) ? stamp[node] : 0;

/** Returns the element-wise maximum: the earliest stamp that is not before either argument. */
const merge = (a: VectorStamp, b: VectorStamp): VectorStamp =>
  Object.fromEntries(
    Object.keys({ ...a, ...b })
      .sort()
      .map((node) => [node, Math.max(getCount(a, node), getCount(b, node))]),
  );

/**
 * Returns the stamp of a node's next event. It is after the node's `last` stamp and after the stamp
 * of the `received` message, if any.
 */
const next = (last: VectorStamp, node: string, received: VectorStamp = start): VectorStamp =>
  merge(merge(last, received), { [node]: getCount(last, node) + 1 });

/** Returns how event `a` relates to event `b`. */
const compare = (a: VectorStamp, b: VectorStamp): "before" | "after" | "equal" | "concurrent" => {
  const nodes = Object.keys({ ...a, ...b });
  const isLess = nodes.some((node) => getCount(a, node) < getCount(b, node));
  const isGreater = nodes.some((node) => getCount(a, node) > getCount(b, node));
  if (isLess) return isGreater ? "concurrent" : "before";
  return isGreater ? "after" : "equal";
};

/** A vector clock: its stamps tell whether two events are causally ordered or concurrent. */
export const vectorClock = { start, next, merge, compare } as const;
