// Tuples and tagged unions: immutable values that variables, lists, sets and messages can hold.

import { SpecError } from "../spec-error.ts";
import { formatTypeName } from "./domain.ts";
import type { Type, ValueType } from "./type.ts";

type Item<T> = T extends ValueType<infer V> ? V : never;
type Items<T extends readonly ValueType<any>[]> = { readonly [I in keyof T]: Item<T[I]> };
type Value<V> = Type<V, V, V, V, { readonly of: V }>;

/** The type that `tuple` returns. Its values are ordered by their first item, then by the second, and so on. */
export interface TupleOf<V> extends Value<V> {
  /** Whether `one` comes before `other`. */
  precedes(one: V, other: V): boolean;
  /** Negative if `one` comes first, zero if they are equal, and otherwise positive. It can be given to `toSorted`. */
  compare(one: V, other: V): number;
}

/** A fixed number of values, each of its own type: `tuple(Node, range(0, 3))`. */
export const tuple = <const T extends readonly ValueType<any>[]>(...items: T): TupleOf<Items<T>> => {
  const type = { kind: "tuple", title: `tuple(${items.map(formatTypeName).join(", ")})`, items };
  const compare = (one: unknown, other: unknown) => compareAs(type, one, other);
  return { ...type, compare, precedes: (one, other) => compare(one, other) < 0 };
};

/** Compares two values of an item's type. Numbers are in their usual order, and other values in their declared one. */
const compareAs = (type: any, one: any, other: any): number => {
  switch (type.kind) {
    case "tuple":
      // Every item is compared, so that one without an order is always reported.
      return type.items.map((item: unknown, i: number) => compareAs(item, one[i], other[i])).find(Boolean) ?? 0;
    case "range":
      return one - other;
    case "optional":
      return one === null || other === null ? Number(other === null) - Number(one === null) : compareAs(type.of, one, other);
    case "ids":
      if (type.ordered) return one - other;
      throw new SpecError(`tuples with a ${type.title} have no order, because ids are interchangeable. Use orderedIds.`);
    default:
      if (["oneOf", "boolean", "union"].includes(type.kind) && type.of === undefined)
        return type.values.indexOf(one) - type.values.indexOf(other);
      throw new SpecError(`tuples with ${formatTypeName(type)} have no order. Compare their other items one by one.`);
  }
};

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
