/**
 * A counter that only grows. Each replica counts its own increments; the value is the sum.
 *
 * States are immutable and plain JSON.
 *
 * Source: Shapiro, Preguiça, Baquero and Zawirski, "A comprehensive study of Convergent and Commutative Replicated Data Types",
 *         INRIA RR-7506, 2011, section 3.1.
 * Spec:   specs/replication/crdts/crdt-counter.ts
 */
import {
  assertReplicaName,
  getOwn,
  mergeRecords,
  type SortedRecord,
  toSortedRecord,
} from "./sorted-record.ts";

/** How much each replica has added. */
export type GCounter = SortedRecord<number>;

const empty: GCounter = {};

/** @throws RangeError where `by` is no whole number from 0, or the count would no longer be exact. */
const increment = (counter: GCounter, replica: string, by = 1): GCounter => {
  assertReplicaName(replica);
  if (!Number.isSafeInteger(by) || by < 0)
    throw new RangeError(`the increment is ${by}. Give a whole number from 0.`);
  const count = (getOwn(counter, replica) ?? 0) + by;
  if (!Number.isSafeInteger(count))
    throw new RangeError(
      `the count of ${replica} would exceed ${Number.MAX_SAFE_INTEGER}, the greatest exact number.`,
    );
  return toSortedRecord(Object.entries({ ...counter, [replica]: count }));
};

const value = (counter: GCounter): number =>
  Object.values(counter).reduce((sum, count) => sum + count, 0);

const merge = (one: GCounter, other: GCounter): GCounter =>
  mergeRecords(one, other, (a = 0, b = 0) => Math.max(a, b));

export const gCounter = { empty, increment, value, merge } as const;
