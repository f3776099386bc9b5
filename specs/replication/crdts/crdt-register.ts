/**
 * The last-writer-wins register: every replica keeps the write with the latest timestamp.
 *
 * The state is the latest value with its timestamp and writer, and the merge keeps the later of two states. A write takes a
 * timestamp greater than the one it replaces, so it wins over everything its writer has seen, regardless of physical clocks.
 * One of two concurrent writes is lost, so the register suits values that are replaced as a whole, such as a setting or a
 * title. If no write may be lost, keep both, as multi-leader.ts does with version vectors.
 *
 * For example, with each write as (time, writer, value):
 *
 *   replica 1 writes red                  1 has (1, 1, red)
 *   replica 2 writes green meanwhile      2 has (1, 2, green)
 *   each merges the other's state         both have (1, 2, green): the times are equal, and the higher writer wins
 *   replica 1 writes red again            1 has (2, 1, red), which wins wherever it arrives
 *
 * The replicas, network and properties are defined in state-based.ts. This file defines the state, the update, the merge, and
 * the value that a replica must have after the writes it has seen.
 *
 * Source:     Shapiro, Preguiça, Baquero and Zawirski, "A comprehensive study of Convergent and Commutative Replicated Data
 *             Types", INRIA RR-7506, 2011, section 3.2.1.
 * Simplified: Time is a Lamport clock, since the paper requires only unique timestamps that respect causality. multi-leader.ts
 *             shows how physical clocks lose writes. There are two values, which is enough for replicas to disagree.
 */
import { oneOf, range, record } from "../../language/index.ts";
import { type Made, type Sizes, type StateBased, stateBased } from "./state-based.ts";

/** A write. The register's state is a list that holds one write, or is empty before the first. */
export interface Written {
  readonly time: number;
  /** The writer breaks ties. Without it, two replicas that wrote at the same time would each keep their own value. */
  readonly by: number;
  readonly value: Colour;
}
export type Colour = "red" | "green";

/** Returns the later of two states, each of which holds at most one write. */
export const later = (one: readonly Written[], other: readonly Written[]): Written[] => {
  const [a] = one;
  const [b] = other;
  if (a === undefined || b === undefined) return [...one, ...other];
  return a.time > b.time || (a.time === b.time && a.by >= b.by) ? [a] : [b];
};

/** Returns whether no other write in `seen` supersedes this one. */
const isLatest = (write: Made<Colour>, seen: readonly Made<Colour>[]) =>
  !seen.some(({ after }) => after.includes(write.number));

export const registerType = ({ replicas, updates }: Sizes): StateBased<Written, Colour> => ({
  entry: record({ time: range(1, updates), by: range(1, replicas), value: oneOf("red", "green") }),
  atMost: 1,
  updates: ["red", "green"],
  update: ([replaced], value, { by }) => [{ time: (replaced?.time ?? 0) + 1, by, value }],
  merge: later,
  /** The register is empty until it sees a write. After that it holds the value of a write that no other has superseded. */
  isRight: (state, seen) =>
    state.length === Math.min(seen.length, 1) &&
    state.every(({ value }) => seen.some((write) => write.does === value && isLatest(write, seen))),
});

export const crdtRegister = (constants: Sizes) => stateBased("crdt-register", constants, registerType(constants));
