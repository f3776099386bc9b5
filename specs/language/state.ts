// The types of variables, and how they nest.
import type { Domain } from "./domain.ts";
import { formatTypeName } from "./domain.ts";
import type { AnyType, Fields, Hidden, Initial, NotAValue, Read, Seen, Type, ValueType, Write, WriteEach } from "./type.ts";
import { rejectUnknownMembers } from "./unknown-members.ts";

/** A set as guards and properties see it. `[...set]` is an array. */
export interface ReadSet<V> extends Iterable<V> {
  readonly size: number;
  has(value: V): boolean;
  some(holds: (value: V) => boolean): boolean;
  every(holds: (value: V) => boolean): boolean;
  filter(keep: (value: V) => boolean): V[];
  count(keep: (value: V) => boolean): number;
}
/** A set as effects see it. It is changed in place. */
export interface WriteSet<V> extends ReadSet<V> {
  add(value: V): void;
  remove(value: V): void;
  clear(): void;
  /** Makes the set hold these values and no others. */
  assign(values: Iterable<V>): void;
}

/** Sets with more possible members than this are stored as a sorted list, which needs a bound of its own. */
export const MAX_BITSET_SIZE = 512;

export interface SetOf<V> extends Type<ReadSet<V>, WriteSet<V>, Iterable<V>> {
  readonly kind: "set";
}
/**
 * A set of values: `setOf(Node)`. Effects use `add`, `remove`, `clear` and `assign([...])`. `atMost` bounds its size, and is needed
 * when there are more than 512 possible members.
 */
export const setOf = <V>(of: ValueType<V>, limits: { atMost?: number } = {}): SetOf<V> => {
  const title = `setOf(${formatTypeName(of)})`;
  rejectUnknownMembers(title, limits, ["atMost"]);
  return { kind: "set", title, of, atMost: limits.atMost } as SetOf<V>;
};

export interface ListOf<V> extends Type<readonly V[], V[], readonly V[], readonly V[], { readonly of: readonly V[] }> {
  readonly kind: "list";
}
/** A list of at most `atMost` values: `listOf(Value, { atMost: 3 })`. Read, change and assign it as an array. */
export const listOf = <V>(of: ValueType<V>, limits: { atMost: number }): ListOf<V> => {
  rejectUnknownMembers(`listOf(${formatTypeName(of)})`, limits, ["atMost"]);
  const atMost = limits?.atMost;
  return { kind: "list", title: `listOf(${formatTypeName(of)}, at most ${atMost})`, of, atMost } as ListOf<V>;
};

type Boxed<T> = T extends ValueType<infer V> ? V : never;
type RecordValue<F> = [F[keyof F]] extends [ValueType<any>]
  ? { readonly of: { readonly [K in keyof F]: Boxed<F[K]> } }
  : NotAValue;

export interface RecordOf<F, Sees> extends Type<Read<F>, Write<F>, Initial<F>, Sees, RecordValue<F>> {
  readonly kind: "record" | "ghost";
  readonly fields: F;
}
/**
 * An object with these fields: `record({ term: range(0, 3), up: boolean })`. Effects assign its fields, not the record itself. Inside a
 * list, a set or a message it is one immutable value.
 */
export const record = <F extends Fields>(fields: F): RecordOf<F, Seen<F>> => ({ kind: "record", fields });

/** History variables, for properties alone: effects write them, properties read them, and guards cannot see them. */
export const ghost = <F extends Fields>(fields: F): RecordOf<F, Hidden> => ({ kind: "ghost", fields });

type Key<V> = V & PropertyKey;
export interface MapOf<K, R, W, I, V, T = AnyType>
  extends Type<{ readonly [k in Key<K>]: R }, WriteEach<Key<K>, W, T>, I | ((key: K) => I), { readonly [k in Key<K>]: V }> {
  readonly kind: "map";
  readonly keys: Domain<K>;
  readonly values: T;
}
/**
 * A value for every key: `mapOf(Node, record({ ... }))`, read as `s.node[n]`. `init` gives one value for all keys, or a function of the
 * key.
 */
export const mapOf = <K extends PropertyKey, R, W, I, V, T extends Type<R, W, I, V, any>>(
  keys: Domain<K>,
  values: T & Type<R, W, I, V, any>,
): MapOf<K, R, W, I, V, T> => ({ kind: "map", keys, values });
