// Sorted indexes of a plain table of keys, which earlier releases exported. Each is built on first
// use and then kept up to date by `updateIndexes`. The store itself uses `KeyTable`.

import { EmptyBTree } from "sorted-btree";
import type { ExpiryTime } from "../storage/key-value/integers.ts";
import { formatSortableTime, hashKey } from "../storage/key-value/key-table.ts";

export { formatSortableTime, hashKey };

interface SortedIndex {
  readonly size: number;
  set(key: string, name: string): boolean;
  delete(key: string): boolean;
  entries(first?: string): IterableIterator<[key: string, name: string]>;
}

interface Expiring {
  readonly expires?: ExpiryTime;
}
type KeyTable = Readonly<Record<string, Expiring>>;

const DIGITS = 16;
export const formatSortableHash = (hash: number): string => String(hash).padStart(DIGITS, "0");

/** Computes a key's sort key in each index. Undefined leaves the key out of that index. */
const sortKeys = {
  name: (name: string): string | undefined => name,
  expires: (name: string, { expires }: Expiring): string | undefined =>
    typeof expires === "number" ? formatSortableTime(expires) + name : undefined,
  hash: (name: string): string | undefined => formatSortableHash(hashKey(name)) + name,
} as const;

export type Order = keyof typeof sortKeys;

const indexCache = new WeakMap<KeyTable, Partial<Record<Order, SortedIndex>>>();

/** Iterates over pairs of sort key and key name, starting at the sort key `first`. */
export const iterateKeys = (
  table: KeyTable,
  order: Order,
  first?: string,
): IterableIterator<[key: string, name: string]> => getIndex(table, order).entries(first);

export const countKeys = (table: KeyTable, order: Order = "name"): number =>
  getIndex(table, order).size;

const getIndex = (table: KeyTable, order: Order): SortedIndex => {
  let indexes = indexCache.get(table);
  if (indexes === undefined) indexCache.set(table, (indexes = {}));
  let index = indexes[order];
  if (index === undefined) {
    // Clone the empty tree, because the class is a default export, which loaders expose in
    // different ways.
    indexes[order] = index = EmptyBTree.clone() as SortedIndex;
    for (const name of Object.keys(table)) addToIndex(index, order, name, table[name]);
  }
  return index;
};

const addToIndex = (index: SortedIndex, order: Order, name: string, entry: Expiring): void => {
  const key = sortKeys[order](name, entry);
  if (key !== undefined) index.set(key, name);
};

/** Must be called after every change to a key. Undefined means that the key is absent. */
export const updateIndexes = (
  table: KeyTable,
  name: string,
  before: Expiring | undefined,
  after: Expiring | undefined,
): void => {
  if (before !== undefined && after !== undefined && before.expires === after.expires) return;
  const indexes = indexCache.get(table);
  if (indexes === undefined) return;
  for (const [order, index] of Object.entries(indexes) as [Order, SortedIndex][]) {
    if (order !== "expires" && before !== undefined && after !== undefined) continue;
    const [oldKey, newKey] = [before, after].map((entry) => entry && sortKeys[order](name, entry));
    if (oldKey === newKey) continue;
    if (oldKey !== undefined) index.delete(oldKey);
    if (newKey !== undefined) index.set(newKey, name);
  }
};
