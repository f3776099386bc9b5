/**
 * A counter that goes up and down: one growing counter for what was added, and one for what was taken away.
 *
 * States are immutable and plain JSON.
 *
 * Source: Shapiro, Preguiça, Baquero and Zawirski, "A comprehensive study of Convergent and Commutative Replicated Data Types",
 *         INRIA RR-7506, 2011, section 3.1.
 * Spec:   specs/replication/crdts/crdt-counter.ts, with `decrements`.
 */
import { type GCounter, gCounter } from "./g-counter.ts";

export interface PnCounter {
  readonly added: GCounter;
  readonly removed: GCounter;
}

const empty: PnCounter = { added: gCounter.empty, removed: gCounter.empty };

/** @throws RangeError where `by` is no whole number from 0. */
const increment = ({ added, removed }: PnCounter, replica: string, by = 1): PnCounter => ({
  added: gCounter.increment(added, replica, by),
  removed,
});

/** @throws RangeError where `by` is no whole number from 0. */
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

export const pnCounter = { empty, increment, decrement, value, merge } as const;
