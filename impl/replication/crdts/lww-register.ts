/**
 * A register in which the last writer wins. A write always replaces what its writer had seen. Of two concurrent writes, all
 * replicas keep the same one.
 *
 * States are immutable, and plain JSON if the values are.
 *
 * Source: Shapiro, Preguiça, Baquero and Zawirski, "A comprehensive study of Convergent and Commutative Replicated Data Types",
 *         INRIA RR-7506, 2011, section 3.2.1.
 * Spec:   specs/replication/crdts/crdt-register.ts
 */
import { assertReplicaName } from "./sorted-record.ts";

export interface LwwRegister<V> {
  readonly value: V;
  readonly time: number;
  /** The replica that wrote the value. */
  readonly by: string;
}

/** A register that nobody has written. Any write replaces the value. */
const create = <V>(value: V): LwwRegister<V> => ({ value, time: 0, by: "" });

/**
 * Writes a value. Pass `Date.now()` as `now` to let the later of two concurrent writes win, as far as the clocks agree; without it,
 * the replica that has seen the longer chain of writes wins.
 * @throws TypeError where the value is undefined, which JSON cannot hold; RangeError where `now` is no number from 0.
 */
const set = <V>(register: LwwRegister<V>, replica: string, value: V, now = 0): LwwRegister<V> => {
  assertReplicaName(replica);
  if (value === undefined)
    throw new TypeError("the value is undefined, which JSON cannot hold. Give null for no value.");
  if (!(now >= 0 && now <= Number.MAX_SAFE_INTEGER))
    throw new RangeError(`the time is ${now}. Give milliseconds, as Date.now() does.`);
  return { value, time: Math.max(register.time + 1, Math.floor(now)), by: replica };
};

const value = <V>(register: LwwRegister<V>): V => register.value;

/** A replica that has lost its state may use a time again. Then the texts of the values decide, so that replicas still agree. */
const isLater = <V>(one: LwwRegister<V>, other: LwwRegister<V>): boolean => {
  if (one.time !== other.time) return one.time > other.time;
  if (one.by !== other.by) return one.by > other.by;
  return JSON.stringify(one.value) > JSON.stringify(other.value);
};

const merge = <V>(one: LwwRegister<V>, other: LwwRegister<V>): LwwRegister<V> =>
  isLater(other, one) ? other : one;

export const lwwRegister = { create, set, value, merge } as const;
