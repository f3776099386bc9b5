// The container types of variables: sets, lists, records and maps.

import { SpecError } from "../spec-error.ts";
import { rejectUnknownMembers } from "../unknown-members.ts";
import { type Domain, type Editable, type EditableType, formatTypeName, includesNull, optional } from "./domain.ts";
import { markAsPartial } from "./map-type.ts";
import { markAsKeys } from "./raised-counters.ts";
import type { ReadSet, SetDraft, SetValue, SetView, WriteSet } from "./set-types.ts";
import type {
  AnyType,
  Fields,
  GuardState,
  Hidden,
  Ignorable,
  Initial,
  NotAValue,
  Read,
  Type,
  ValueType,
  Write,
  WriteEach,
} from "./type.ts";

export type { ReadSet, WriteSet };

/** A set with more possible members than this is stored as a sorted list, and so needs `atMost`. */
export const MAX_BITSET_SIZE = 512;

/** The type that `setOf` returns. */
export interface SetOf<V> extends Type<SetView<V>, SetDraft<V>, Iterable<V>, SetView<V>, { readonly of: SetValue<V> }> {
  readonly kind: "set";
}
/**
 * A set of values: `setOf(Node)`. It has the methods of `Set`, the quantifiers and `assign([...])`. `atMost` bounds its size,
 * and is needed when there are more than 512 possible members.
 */
export const setOf = <V>(of: ValueType<V>, limits: { atMost?: number } = {}): SetOf<V> => {
  const title = `setOf(${formatTypeName(of)})`;
  rejectUnknownMembers(title, limits, ["atMost"]);
  return { kind: "set", title, of, atMost: limits.atMost } as SetOf<V>;
};

/** The type that `listOf` returns. */
export interface ListOf<V, W = V> extends Type<readonly V[], W[], readonly V[], readonly V[], { readonly of: readonly V[] }> {
  readonly kind: "list";
}
/**
 * A list of at most `atMost` values: `listOf(Value, { atMost: 3 })`. Read, change and assign it as an array. An effect may edit
 * the records, maps, lists and sets in it.
 */
export const listOf: {
  <V>(of: ValueType<V> & EditableType, limits: { atMost: number }): ListOf<V, Editable<V> & V>;
  <V>(of: ValueType<V>, limits: { atMost: number }): ListOf<V>;
} = <V>(of: ValueType<V>, limits: { atMost: number }): any => {
  rejectUnknownMembers(`listOf(${formatTypeName(of)})`, limits, ["atMost"]);
  const atMost = limits?.atMost;
  return { kind: "list", title: `listOf(${formatTypeName(of)}, at most ${atMost})`, of, atMost };
};

type Boxed<T> = T extends ValueType<infer V> ? V : never;
type RecordValue<F> = [F[keyof F]] extends [ValueType<any>]
  ? { readonly of: { readonly [K in keyof F]: Boxed<F[K]> } }
  : NotAValue;

/** The type that `record` and `ghost` return. `Sees` is the value that guards see. */
export interface RecordOf<F, Sees> extends Type<Read<F>, Write<F>, Initial<F>, Sees, RecordValue<F>> {
  readonly kind: "record" | "ghost";
  /** The type of each field. */
  readonly fields: F;
}
/**
 * An object with these fields: `record({ term: range(0, 3), up: boolean })`. Effects assign its fields, or the whole record.
 * Inside a set or a message it is one immutable value.
 */
export const record = <F extends Fields>(fields: F): RecordOf<F, GuardState<F>> => ({ kind: "record", fields });

/**
 * A record of history variables, which exist only for properties. Effects write them and properties read them, but guards
 * cannot see them.
 */
export const ghost = <F extends Fields>(fields: F): RecordOf<F, Hidden> => ({ kind: "ghost", fields });

type Key<V> = V & PropertyKey;
/** A map's entries in `init`. Only string keys have this form, since an index signature for others would accept any object. */
type MapLiteral<K, Entries> = [K] extends [string] ? Entries : never;
/** Lets a map that is an argument of `init` stand where a function of the key may. The type of `this` forbids calling it. */
export type ChosenMap<K, V> = (this: "a map is read as map[key]", key: K) => V;
type MapValue<K, T> = [T] extends [ValueType<infer V>] ? { readonly of: { readonly [k in Key<K>]: V } } : NotAValue;
/** The type that `mapOf` returns. */
export interface MapOf<K, R, W, I, V, T = AnyType>
  extends Type<
    { readonly [k in Key<K>]: R },
    WriteEach<Key<K>, W, T>,
    I | ((key: K) => I) | MapLiteral<K, { readonly [k in Key<K>]: I }>,
    { readonly [k in Key<K>]: V },
    MapValue<K, T>
  > {
  readonly kind: "map";
  /** The domain of the keys. */
  readonly keys: Domain<K>;
  /** The type of the values. */
  readonly values: T;
  /** Only carries the type of the map as an argument of `init`. It is never set. */
  readonly chosen?: ({ readonly [k in Key<K>]: R } & ChosenMap<K, I>) | undefined;
}
/**
 * A value for every key: `mapOf(Node, record({ ... }))`, read as `s.node[n]`. `init` gives one value for all keys, a
 * function of the key, or, for string keys, a literal: `{ ann: 2, bob: 0 }`. Inside a message, a list or a set it is one value,
 * as a record is.
 */
export const mapOf = <K extends PropertyKey, R, W, I, V, T extends Type<R, W, I, V, any>>(
  keys: Domain<K>,
  values: T & Type<R, W, I, V, any>,
): MapOf<K, R, W, I, V, T> => ({ kind: "map", keys: markAsKeys(keys), values });

/** The queries of a partial map. They skip the keys without a value. */
export interface PartialMapReads<K, V> {
  /** Whether the key has a value. */
  has(key: K): boolean;
  /** Returns the key's value, or `undefined` if it has none, as `Map` does. */
  get(key: K): V | undefined;
  /** The number of keys that have a value. */
  readonly size: number;
  /** Returns the keys that have a value, as an array in declared order. */
  keys(): K[];
  /** Returns the values of those keys. */
  values(): V[];
  /** Returns those keys with their values. */
  entries(): [key: K, value: V][];
  /** Calls the function for each key that has a value. */
  forEach(visit: (value: V, key: K, map: this) => void): void;
  /** Iterates over those keys with their values. */
  [Symbol.iterator](): IterableIterator<[key: K, value: V]>;
}
/** The methods of a partial map in an effect. */
export interface PartialMapWrites<K, V> extends PartialMapReads<K, V> {
  /** Gives the key a value, as `map[key] = value` does, and returns the map. */
  set(key: K, value: V): this & Ignorable;
  /** Removes the key's value, and returns whether it had one. */
  delete(key: K): boolean & Ignorable;
  /** Removes all values. */
  clear(): void;
}
/** A key such as `"size"` hides the method of that name. */
type Unhidden<Methods, K> = [Extract<K, keyof Methods>] extends [never] ? Methods : Omit<Methods, K & PropertyKey>;
/** A partial map as guards and properties see it. A key without a value reads as `null`. */
export type ReadPartialMap<K, V> = { readonly [k in Key<K>]: V | null } & Unhidden<PartialMapReads<K, V>, K>;
/** A partial map as effects see it. */
export type WritePartialMap<K, V> = { [k in Key<K>]: Editable<V> | null } & Unhidden<PartialMapWrites<K, Editable<V>>, K>;
/** The entries of a partial map in `init`. Ids cannot be written as keys, so their literal is empty. */
type PartialMapLiteral<K, V> = [K] extends [string]
  ? { readonly [k in Key<K>]?: V | null }
  : { readonly [key: string]: [K] extends [number] ? V | null : never };
/** The type that `partialMapOf` returns. */
export interface PartialMapOf<K, V>
  extends Type<
    ReadPartialMap<K, V>,
    WritePartialMap<K, V>,
    V | null | ((key: K) => V | null) | PartialMapLiteral<K, V>,
    ReadPartialMap<K, V>,
    { readonly of: WritePartialMap<K, V> }
  > {
  readonly kind: "map";
  /** The domain of the keys. */
  readonly keys: Domain<K>;
  /** The type of the values. */
  readonly values: Domain<V | null>;
  /** Only carries the type of the map as an argument of `init`. It is never set. */
  readonly chosen?: (ReadPartialMap<K, V> & ChosenMap<K, V | null>) | undefined;
}

/**
 * A value for some keys: `partialMapOf(Key, Value)`, with `s.cache[k] = v` and the methods of `Map`. It is a
 * `mapOf(keys, optional(values))`, so `s.cache[k]` is `null` for a key without a value. `init` gives `{}` for an empty map.
 */
export const partialMapOf = <K extends PropertyKey, V>(keys: Domain<K>, values: ValueType<V>): PartialMapOf<K, V> => {
  const title = `partialMapOf(${formatTypeName(keys)}, ${formatTypeName(values)})`;
  const hidden = ["has", "delete"].find((name) => keys?.values?.includes(name as K));
  if (hidden !== undefined) throw new SpecError(`${title}: the key "${hidden}" would hide the method of that name. Rename it.`);
  if (includesNull(values))
    throw new SpecError(`${title}: null stands for a missing key, so it cannot be a value. Leave out optional.`);
  const type: PartialMapOf<K, V> = { kind: "map", keys: markAsKeys(keys), values: optional(values) };
  markAsPartial(type);
  return type;
};
