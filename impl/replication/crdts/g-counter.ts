/**
 * A grow-only counter (G-Counter). Each replica counts its own increments, and the value is their
 * sum.
 *
 * States are immutable and plain JSON.
 *
 * Source: Shapiro, Preguiça, Baquero and Zawirski, "A comprehensive study of Convergent and
 *         Commutative Replicated Data Types", INRIA RR-7506, 2011, section 3.1.
 * Spec:   specs/replication/crdts/crdt-counter.ts
 */
import {
  assertReplicaName,
  getOwn,
  mergeRecords,
  type SortedRecord,
  toSortedRecord,
} from "./sorted-record.ts";

/** The state of a grow-only counter: the total that each replica has added. */
export type GCounter = SortedRecord<number>;

const empty: GCounter = {};

/**
 * Adds `by`.
 * @throws RangeError if `by` is not a non-negative integer, or the count would exceed 2^53 - 1.
 */
const increment = (counter: GCounter, replica: string, by = 1): GCounter => {
  assertReplicaName(replica);
  if (!Number.isSafeInteger(by) || by < 0)
    throw new RangeError(`the increment must be a non-negative integer, but it is ${by}.`);
  const count = (getOwn(counter, replica) ?? 0) + by;
  if (!Number.isSafeInteger(count))
    throw new RangeError(
      `the count of ${replica} would exceed ${Number.MAX_SAFE_INTEGER}, the largest safe integer.`,
    );
  return toSortedRecord(Object.entries({ ...counter, [replica]: count }));
};

const value = (counter: GCounter): number =>
  Object.values(counter).reduce((sum, count) => sum + count, 0);

const merge = (one: GCounter, other: GCounter): GCounter =>
  mergeRecords(one, other, (a = 0, b = 0) => Math.max(a, b));

/** A counter that only grows. Start from `empty`, and `merge` states in any order. */
export const gCounter = { empty, increment, value, merge } as const;
