// Finite, ordered sets of values. Scalars hold them, parameters range over them, and quantifiers run through them.
import { count, every, filter, some } from "./quantify.ts";
import type { Type, ValueType } from "./type.ts";

/** A finite set of values in a declared order, such as `ids("node", 3)` or `range(0, 3)`. */
export interface Domain<V> extends Type<V, V, V, V, { readonly of: V }> {
  /** The values as an array: `const [first, second] = Node.values`. */
  readonly values: readonly V[];
  readonly size: number;
  /** Whether it holds for every value. If not, a counterexample shows the value that fails. */
  every(holds: (value: V) => boolean): boolean;
  /** Whether it holds for at least one value. */
  some(holds: (value: V) => boolean): boolean;
  /** The values for which it holds, as an array. */
  filter(keep: (value: V) => boolean): V[];
  /** For how many values it holds: `Node.count((n) => s.node[n].state === "holding") <= 1`. */
  count(keep: (value: V) => boolean): number;
  /** The value as reports show it: `Node.nameOf(n)` is `"node1"`. */
  nameOf(value: V): string;
  [Symbol.iterator](): IterableIterator<V>;
}

/** What an array of values may hold. Not ids: they are numbers at run time, and would be shown as numbers. */
type ListableValue = ((string & {}) | "" | number | boolean | null) | object;

/** Values that do not depend on the state: a domain, all values of a type such as `listOf`, or an array. */
export type Among<V> = (ValueType<V> | readonly (V & ListableValue)[]) & NotStateDependent;
/** Tells the compiler which of the forms of a parameter was meant, so that a mistake is an error at its token. */
interface NotStateDependent {
  readonly of?: undefined;
}

/** Makes a domain from its kind, its name in messages, its values in order, and whatever else the kind needs. */
export const createDomain = <V, More extends object>(
  kind: string,
  title: string,
  values: readonly V[],
  more: More,
): Domain<V> & More & { readonly title: string } => ({
  kind,
  title,
  values,
  size: values.length,
  every: (holds) => every(title, values, holds),
  some: (holds) => some(title, values, holds),
  filter: (keep) => filter(title, values, keep),
  count: (keep) => count(title, values, keep),
  nameOf: String,
  [Symbol.iterator]: () => values[Symbol.iterator]() as IterableIterator<V>,
  ...more,
});

/** The name of a domain in messages. */
export const formatTypeName = (type: { readonly kind: string }): string =>
  // Anything that is not a type is refused later, by a message that knows its place.
  (type as { title?: string } | undefined)?.title ?? type?.kind ?? String(type);
