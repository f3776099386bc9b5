/**
 * A last-writer-wins register. A write always replaces the value that its writer had seen. If two
 * writes are concurrent, all replicas keep the same one.
 *
 * States are immutable, and plain JSON if the values are.
 *
 * Source: Shapiro, Preguiça, Baquero and Zawirski, "A comprehensive study of Convergent and
 *         Commutative Replicated Data Types", INRIA RR-7506, 2011, section 3.2.1.
 * Spec:   specs/replication/crdts/crdt-register.ts
 */
import { assertReplicaName } from "./sorted-record.ts";

/** The state of a last-writer-wins register. */
export interface LwwRegister<V> {
  /** The current value. */
  readonly value: V;
  /** The timestamp of the write, or 0 for the initial value. */
  readonly time: number;
  /** The replica that wrote the value. */
  readonly by: string;
}

/** Creates a register with an initial value, which any write replaces. */
const create = <V>(value: V): LwwRegister<V> => ({ value, time: 0, by: "" });

/**
 * Writes a value. Pass `Date.now()` as `now` to let the later of two concurrent writes win, as far
 * as the clocks agree. Without it, the replica that has seen the longer chain of writes wins.
 * @throws TypeError if the value is undefined, which JSON cannot hold.
 * @throws RangeError if `now` is not a non-negative number.
 */
const set = <V>(register: LwwRegister<V>, replica: string, value: V, now = 0): LwwRegister<V> => {
  assertReplicaName(replica);
  if (value === undefined)
    throw new TypeError("the value is undefined, which JSON cannot hold. Use null instead.");
  if (!(now >= 0 && now <= Number.MAX_SAFE_INTEGER))
    throw new RangeError(`the time must be in milliseconds, as from Date.now(), but it is ${now}.`);
  return { value, time: Math.max(register.time + 1, Math.floor(now)), by: replica };
};

const value = <V>(register: LwwRegister<V>): V => register.value;

/**
 * A replica that lost its state may reuse a timestamp. The values' JSON then breaks the tie, so
 * that replicas still agree.
 */
const isLater = <V>(one: LwwRegister<V>, other: LwwRegister<V>): boolean => {
  if (one.time !== other.time) return one.time > other.time;
  if (one.by !== other.by) return one.by > other.by;
  return JSON.stringify(one.value) > JSON.stringify(other.value);
};

const merge = <V>(one: LwwRegister<V>, other: LwwRegister<V>): LwwRegister<V> =>
  isLater(other, one) ? other : one;

/** A register in which the last writer wins. `create` one, and `merge` states in any order. */
export const lwwRegister = { create, set, value, merge } as const;
