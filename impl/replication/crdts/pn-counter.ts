/**
 * A counter that goes up and down (PN-Counter): one grow-only counter for increments, and one for
 * decrements.
 *
 * States are immutable and plain JSON.
 *
 * Source: Shapiro, Preguiça, Baquero and Zawirski, "A comprehensive study of Convergent and
 *         Commutative Replicated Data Types", INRIA RR-7506, 2011, section 3.1.
 * Spec:   specs/replication/crdts/crdt-counter.ts, with `decrements`.
 */
import { type GCounter, gCounter } from "./g-counter.ts";

/** The state of a counter that goes up and down. */
export interface PnCounter {
  /** The increments of each replica. */
  readonly added: GCounter;
  /** The decrements of each replica. */
  readonly removed: GCounter;
}

const empty: PnCounter = { added: gCounter.empty, removed: gCounter.empty };

/** @throws RangeError if `by` is not a non-negative integer. */
const increment = ({ added, removed }: PnCounter, replica: string, by = 1): PnCounter => ({
  added: gCounter.increment(added, replica, by),
  removed,
});

/** @throws RangeError if `by` is not a non-negative integer. */
const decrement = ({ added, removed }: PnCounter, replica: string, by = 1): PnCounter => ({
  added,
  removed: gCounter.increment(removed, replica, by),
});

const value = ({ added, removed }: PnCounter): number =>
  gCounter.value(added) - gCounter.value(removed);

const merge = (one: PnCounter, other: PnCounter): PnCounter => ({
  added: gCounter.merge(one.added, other.added),
  removed: gCounter.merge(one.removed, other.removed),
});

/** A counter that goes up and down. Start from `empty`, and `merge` states in any order. */
export const pnCounter = { empty, increment, decrement, value, merge } as const;
