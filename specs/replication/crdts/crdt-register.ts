/**
 * The last-writer-wins register: of two writes the later one stays, at every replica.
 *
 * The state is the latest value with its time and the replica that wrote it, and the merge keeps the later one. A write takes a
 * time beyond the one that it replaces, so that it wins against all that its writer had seen, whatever the clocks say. Of two
 * concurrent writes one is lost. So the register is for values that are replaced as a whole, such as a setting or a title. Where
 * no write may be lost, keep both, as multi-leader.ts does with version vectors.
 *
 * For example, with each write as (time, writer, value):
 *
 *   replica 1 writes red                  1 has (1, 1, red)
 *   replica 2 writes green meanwhile      2 has (1, 2, green)
 *   each merges the other's state         both have (1, 2, green): the times are equal, and the higher writer wins
 *   replica 1 writes red again            1 has (2, 1, red), which wins wherever it arrives
 *
 * The replicas, their network and the properties are those of state-based.ts. This file gives the state, the update, the merge,
 * and what a replica must show after the writes that it has seen.
 *
 * Source:     Shapiro, Preguiça, Baquero and Zawirski, "A comprehensive study of Convergent and Commutative Replicated Data
 *             Types", INRIA RR-7506, 2011, section 3.2.1.
 * Simplified: Time is a Lamport clock, since the source asks only for unique times that respect causality. multi-leader.ts shows
 *             what physical clocks lose. There are two values, which is enough for replicas to disagree.
 */
import { oneOf, range, record } from "../../language/index.ts";
import { type Made, type Sizes, type StateBased, stateBased } from "./state-based.ts";

/** The state is a list of one write, or of none before the first. */
export interface Written {
  readonly time: number;
  /** The writer breaks ties. Without it, two replicas that wrote at the same time would each keep their own value. */
  readonly by: number;
  readonly value: Colour;
}
export type Colour = "red" | "green";

/** Of one value or none each, the later one. */
export const later = (one: readonly Written[], other: readonly Written[]): Written[] => {
  const [a] = one;
  const [b] = other;
  if (a === undefined || b === undefined) return [...one, ...other];
  return a.time > b.time || (a.time === b.time && a.by >= b.by) ? [a] : [b];
};

/** No other write that was seen replaces it. */
const isLatest = (write: Made<Colour>, seen: readonly Made<Colour>[]) =>
  !seen.some(({ after }) => after.includes(write.number));

export const registerType = ({ replicas, updates }: Sizes): StateBased<Written, Colour> => ({
  entry: record({ time: range(1, updates), by: range(1, replicas), value: oneOf("red", "green") }),
  atMost: 1,
  updates: ["red", "green"],
  update: ([replaced], value, { by }) => [{ time: (replaced?.time ?? 0) + 1, by, value }],
  merge: later,
  /** The register is empty until a write is seen. Then it has the value of a write that no other has replaced. */
  isRight: (state, seen) =>
    state.length === Math.min(seen.length, 1) &&
    state.every(({ value }) => seen.some((write) => write.does === value && isLatest(write, seen))),
});

export const crdtRegister = (constants: Sizes) => stateBased("crdt-register", constants, registerType(constants));
