/**
 * Replicated counters: each replica counts its own updates, and the value is what all counts come to.
 *
 * The G-counter only grows: the state is a vector with the number of increments that each replica has made, the merge takes the
 * greater number for each, and the value is the sum. A PN-counter is two of them, and its value is what was added less what was
 * removed.
 *
 * Source:     Shapiro, Preguiça, Baquero and Zawirski, "A comprehensive study of Convergent and Commutative Replicated Data
 *             Types", INRIA RR-7506, 2011, section 3.1.
 * Simplified: Each update counts 1: larger amounts would merge in the same way. The replicas are fixed. They, their network and
 *             the properties are those of state-based.ts.
 */
import { range, record } from "../../language/index.ts";
import { type Sizes, type StateBased, stateBased } from "./state-based.ts";

export interface Counter extends Sizes {
  /** PN; without decrements it is a G-counter. */
  readonly decrements?: boolean;
}

export interface Counts {
  readonly by: number;
  readonly added: number;
  readonly removed: number;
}

/** The counts of two vectors for each replica, put together by `join`. */
export const joined = (one: readonly Counts[], other: readonly Counts[], join: (a: number, b: number) => number): Counts[] => {
  const of = (counts: readonly Counts[], by: number) => counts.find((each) => each.by === by) ?? { by, added: 0, removed: 0 };
  const replicas = [...new Set([...one, ...other].map(({ by }) => by))].sort((a, b) => a - b);
  return replicas.map((by) => ({
    by,
    added: join(of(one, by).added, of(other, by).added),
    removed: join(of(one, by).removed, of(other, by).removed),
  }));
};

export const value = (counts: readonly Counts[]): number =>
  counts.reduce((sum, { added, removed }) => sum + added - removed, 0);

export const counterType = ({
  replicas,
  updates,
  decrements = false,
}: Counter): StateBased<Counts, "increment" | "decrement"> => {
  // Twice what is needed: a merge that adds up has room to go wrong.
  const Count = range(0, 2 * updates);
  return {
    entry: record({ by: range(1, replicas), added: Count, removed: Count }),
    atMost: replicas,
    updates: decrements ? ["increment", "decrement"] : ["increment"],
    update: (state, does, { by }) => {
      const change = does === "increment" ? { by, added: 1, removed: 0 } : { by, added: 0, removed: 1 };
      return joined(state, [change], (a, b) => a + b);
    },
    merge: (one, other) => joined(one, other, Math.max),
    /** Each update that was seen counts once. */
    isRight: (state, seen) => value(state) === seen.reduce((sum, { does }) => sum + (does === "increment" ? 1 : -1), 0),
  };
};

export const crdtCounter = (constants: Counter) => stateBased("crdt-counter", constants, counterType(constants));
