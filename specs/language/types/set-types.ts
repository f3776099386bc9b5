// The TypeScript types of sets, and of the lists and sets that lie inside a row or an optional record.

/** The queries that sets and networks share. `[...set]` is an array. */
export interface SetQueries<V> extends Iterable<V> {
  /** The number of members. */
  readonly size: number;
  /** Whether an equal value is a member. */
  has(value: V): boolean;
  /** Whether the predicate holds for at least one member. */
  some(holds: (value: V) => boolean): boolean;
  /** Whether the predicate holds for every member. */
  every(holds: (value: V) => boolean): boolean;
  /** Returns the members that satisfy the predicate, as an array. */
  filter(keep: (value: V) => boolean): V[];
  /** Counts the members that satisfy the predicate. */
  count(keep: (value: V) => boolean): number;
}

/** The argument of `union` and its relatives: a set, an array, or whatever the methods of `Set` accept. */
export type SetOperand<V> = Iterable<V> | { keys(): Iterator<V> };

/** The comparisons of `Set` take a set of anything. Ours must accept that too, or a `Set` could not be assigned to a local. */
type ComparedSet<V> = SetOperand<V> | { has(value: V): boolean; keys(): Iterator<unknown> };

/** A set as guards and properties see it. It has the read methods of `Set`, which here compare members by content. */
export interface SetView<V> extends SetQueries<V> {
  /** Calls the function for each member, in declared order. */
  forEach(visit: (value: V) => void): void;
  /** Iterates over the members. */
  values(): IterableIterator<V>;
  /** The same as `values`. */
  keys(): IterableIterator<V>;
  /** Iterates over pairs that have each member twice, as `Set` does. */
  entries(): IterableIterator<[V, V]>;
  /** Returns a new `Set` of the values in either. */
  union(other: SetOperand<V>): Set<V>;
  /** Returns a new `Set` of the values in both. */
  intersection(other: SetOperand<V>): Set<V>;
  /** Returns a new `Set` of the members that `other` lacks. */
  difference(other: SetOperand<V>): Set<V>;
  /** Returns a new `Set` of the values in exactly one of the two. */
  symmetricDifference(other: SetOperand<V>): Set<V>;
  /** Whether `other` has every member. */
  isSubsetOf(other: ComparedSet<V>): boolean;
  /** Whether every value of `other` is a member. */
  isSupersetOf(other: ComparedSet<V>): boolean;
  /** Whether the two have no value in common. */
  isDisjointFrom(other: ComparedSet<V>): boolean;
}

/** A set as effects see it. It is changed in place. */
export interface SetDraft<V> extends SetView<V> {
  /** Adds the value unless it is a member already. It returns nothing, so that it can be the whole body of an effect. */
  add(value: V): void;
  /** Removes the value, and returns whether it was a member. */
  delete(value: V): boolean;
  /** Like `delete`, but returns nothing. */
  remove(value: V): void;
  /** Removes all members. */
  clear(): void;
  /** Replaces all members with these values. */
  assign(values: Iterable<V>): void;
}

/**
 * Methods that a value has when it is read from the state, but need not have when it is assigned. TypeScript gives a field one
 * type for both, so they are optional. It adds no `undefined` to a member that inherits its `?` and whose type mentions `void`,
 * so they can still be called without a check.
 */
// biome-ignore lint/suspicious/noConfusingVoidType: it is needed, as explained above.
export type ProvidedMethods<M> = { readonly [K in keyof Partial<M>]: M[K] | (M[K] & void) };

/** The members that a `Set` has in common with a set of the state. */
export interface SetMembers<V> extends Iterable<V> {
  /** The number of members. */
  readonly size: number;
  /** Whether an equal value is a member. */
  has(value: V): boolean;
}

type NativeReads = keyof SetMembers<unknown> | "forEach" | "keys" | "values" | "entries";

/** The members of `S`, of which only `Native` are required, so that a `Set` can be assigned to it. */
type AcceptingSet<S, Native extends keyof S> = Pick<S, Native> & ProvidedMethods<Omit<S, Native>>;

/** The type of a helper's parameter that queries a set or a network. */
export interface ReadSet<V> extends AcceptingSet<SetQueries<V>, keyof SetMembers<unknown>> {}

/** The type of a helper's parameter that reads a set of the state, or a local of a process. */
export interface SetReads<V> extends AcceptingSet<SetView<V>, NativeReads> {}

/** A set that an effect changes: a local of a process, or a helper's parameter. A `Set` can be assigned to it. */
export interface WriteSet<V> extends AcceptingSet<SetDraft<V>, NativeReads | "add" | "delete" | "clear"> {}

/** A set inside a row, an optional or a message. Write it as `new Set([...])`, or give a set of the state. */
export type SetValue<V> = SetMembers<V> & ProvidedMethods<Omit<SetView<V>, keyof SetMembers<V>>>;

/** Such a set as effects see it. */
export type EditableSet<V> = SetMembers<V> & ProvidedMethods<Omit<SetDraft<V>, keyof SetMembers<V>>>;

/** A list inside a row or an optional, as effects see it. It is edited like an array, and any array can be assigned to it. */
export type EditableList<V> = readonly V[] & { [index: number]: V; length: number } & ProvidedMethods<
    Pick<V[], "push" | "pop" | "shift" | "unshift" | "splice" | "sort" | "reverse" | "fill" | "copyWithin">
  >;
