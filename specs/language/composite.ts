// Tuples and tagged unions: immutable values that variables, lists, sets and messages can hold.
import { formatTypeName } from "./domain.ts";
import type { Type, ValueType } from "./type.ts";

type Item<T> = T extends ValueType<infer V> ? V : never;
type Items<T extends readonly ValueType<any>[]> = { readonly [I in keyof T]: Item<T[I]> };
type Value<V> = Type<V, V, V, V, { readonly of: V }>;

/** A fixed number of values, each of its own type: `tuple(Node, range(0, 3))`. */
export const tuple = <const T extends readonly ValueType<any>[]>(...items: T): Value<Items<T>> =>
  ({ kind: "tuple", title: `tuple(${items.map(formatTypeName).join(", ")})`, items }) as Value<Items<T>>;

/** The fields of each variant of a tagged union. */
export type Shapes = Record<string, Record<string, ValueType<any>>>;
type FieldValues<F> = { readonly [K in keyof F]: Item<F[K]> };
type Variant<T, F> = { readonly type: T } & FieldValues<F> extends infer O ? { readonly [K in keyof O]: O[K] } : never;
/** The values of a tagged union: `{ type: "Put", key, value } | { type: "Get", key }`. */
export type VariantOf<V extends Shapes> = { [T in keyof V]: Variant<T, V[T]> }[keyof V];

/**
 * A tagged union: `variants({ Put: { key: Key, value: Value }, Get: { key: Key } })` has values such as `{ type: "Get", key }`.
 */
export const variants = <const V extends Shapes>(shapes: V): Value<VariantOf<V>> =>
  ({ kind: "variants", title: `variants(${Object.keys(shapes).join(", ")})`, shapes }) as Value<VariantOf<V>>;
