/**
 * A sequence that several replicas edit at once, such as a text or a list: a replicated growable array (RGA).
 *
 * Each item knows which one it was inserted after. Of the items that were inserted at the same place the latest comes first. A removed
 * item loses its value, and stays as a place that others may have inserted after.
 *
 * States are immutable, and plain JSON if the values are. A replica that has lost its state must take a new name.
 *
 * Source: Roh, Jeon, Kim and Lee, "Replicated abstract data types: Building blocks for collaborative applications", JPDC 71(3), 2011.
 * Spec:   specs/replication/crdts/crdt-sequence.ts
 */
import { assertReplicaName } from "./sorted-record.ts";

/** The time and the replica of an insertion. */
export type ItemId = readonly [time: number, by: string];

export interface Item<V> {
  readonly id: ItemId;
  /** The item that it was inserted after; null at the beginning. */
  readonly after: ItemId | null;
  /** A removed item has none. */
  readonly value?: V;
}

/** The items in their order. */
export type Sequence<V> = readonly Item<V>[];

const empty: Sequence<never> = [];

const isVisible = <V>(item: Item<V>): item is Item<V> & { readonly value: V } =>
  Object.hasOwn(item, "value");

const value = <V>(sequence: Sequence<V>): V[] =>
  sequence.filter(isVisible).map((item) => item.value);

/** The places of the items that are there. */
const findVisiblePositions = <V>(sequence: Sequence<V>): number[] =>
  sequence.flatMap((item, place) => (isVisible(item) ? [place] : []));

const assertInRange = (what: string, number: number, most: number): void => {
  if (!Number.isInteger(number) || number < 0 || number > most)
    throw new RangeError(`the ${what} is ${number}. Give a whole number from 0 to ${most}.`);
};

/**
 * Inserts values so that the first one has the given index. A text is inserted character by character.
 * @throws RangeError where the index is beyond the end.
 */
const insert = <V>(
  sequence: Sequence<V>,
  replica: string,
  index: number,
  values: Iterable<V>,
): Sequence<V> => {
  assertReplicaName(replica);
  const there = findVisiblePositions(sequence);
  assertInRange("index", index, there.length);
  const place = index === 0 ? 0 : there[index - 1] + 1;
  let time = sequence.reduce((latest, { id }) => Math.max(latest, id[0]), 0);
  let after = index === 0 ? null : sequence[place - 1].id;
  const items: Item<V>[] = [];
  for (const value of values) {
    if (value === undefined)
      throw new TypeError("a value is undefined, which JSON cannot hold. Give null for no value.");
    const id: ItemId = [++time, replica];
    items.push({ id, after, value });
    after = id;
  }
  // Later than all others, they come first among what was inserted there.
  return [...sequence.slice(0, place), ...items, ...sequence.slice(place)];
};

/**
 * Removes as many values as `count` says, from the index on.
 * @throws RangeError where there are fewer.
 */
const remove = <V>(sequence: Sequence<V>, index: number, count = 1): Sequence<V> => {
  const there = findVisiblePositions(sequence);
  assertInRange("index", index, there.length);
  assertInRange("count", count, there.length - index);
  const removed = new Set(there.slice(index, index + count));
  return sequence.map((item, place) =>
    removed.has(place) ? { id: item.id, after: item.after } : item,
  );
};

const formatId = (id: ItemId | null): string => (id === null ? "" : `${id[0]} ${id[1]}`);

/** @throws RangeError where a state is not whole: it has an item after one that it lacks. */
const merge = <V>(one: Sequence<V>, other: Sequence<V>): Sequence<V> => {
  const items = new Map(one.map((item) => [formatId(item.id), item]));
  for (const item of other) {
    const name = formatId(item.id);
    if (!items.has(name) || !isVisible(item)) items.set(name, item);
  }
  return orderItems(items);
};

/** After each item come those that were inserted there, the latest first. A long text is a deep tree: no recursion. */
const orderItems = <V>(items: ReadonlyMap<string, Item<V>>): Sequence<V> => {
  const following = new Map<string, Item<V>[]>();
  for (const item of items.values()) {
    const after = formatId(item.after);
    const same = following.get(after);
    if (same === undefined) following.set(after, [item]);
    else same.push(item);
  }
  // The last one is taken first.
  for (const same of following.values())
    same.sort((a, b) => a.id[0] - b.id[0] || (a.id[1] < b.id[1] ? -1 : 1));
  const ordered: Item<V>[] = [];
  const left = [...(following.get("") ?? [])];
  for (let item = left.pop(); item !== undefined; item = left.pop()) {
    ordered.push(item);
    for (const next of following.get(formatId(item.id)) ?? []) left.push(next);
  }
  if (ordered.length < items.size)
    throw new RangeError(
      "a sequence has an item after one that it lacks. Merge whole states only.",
    );
  return ordered;
};

export const sequence = { empty, insert, remove, value, merge } as const;
