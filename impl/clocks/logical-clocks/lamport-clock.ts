/**
 * Lamport clocks. If one event happened before another, it has the smaller stamp. Concurrent events
 * are ordered too, in the same way at every node.
 *
 * Source: Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System", CACM 21(7),
 *         1978.
 * Spec:   specs/clocks/logical-clocks/logical-clocks.ts, with the clock `lamport`.
 */

/** The timestamp of an event under a Lamport clock. It is immutable, plain JSON. */
export interface LamportStamp {
  /** The logical time: a counter that increases with each event. */
  readonly time: number;
  /** The node at which the event happened. It breaks ties. */
  readonly node: string;
}

/** Returns the stamp that a node holds before its first event. */
const start = (node: string): LamportStamp => ({ time: 0, node });

/**
 * Returns the stamp of a node's next event. It is greater than the node's `last` stamp and than the
 * stamp of the `received` message, if any.
 */
const next = (last: LamportStamp, received?: LamportStamp): LamportStamp => ({
  time: Math.max(last.time, received?.time ?? 0) + 1,
  node: last.node,
});

/** Orders stamps for `sort`: the result is negative if `a` is earlier than `b`. */
const compare = (a: LamportStamp, b: LamportStamp): number =>
  a.time - b.time || Number(a.node > b.node) - Number(a.node < b.node);

/** A Lamport clock: its stamps put all events in a total order that respects causality. */
export const lamportClock = { start, next, compare } as const;
