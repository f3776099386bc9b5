// The keys of a store in order: by name, by the time at which they expire, and by hash. All of it follows from the keys, so it is no
// part of the state. Each order is made when it is first needed, and then kept up to date.

import { EmptyBTree } from "sorted-btree";
import { checksum } from "../../runtime/crc32c.ts";
import type { ExpiryTime } from "./integers.ts";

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
export const formatSortableTime = (time: number): string => String(time).padStart(DIGITS, "0");

/** Up to 2^32. */
export const hashKey = (name: string): number => checksum(Buffer.from(name));
export const formatSortableHash = (hash: number): string => String(hash).padStart(DIGITS, "0");

/** What a key is sorted by. Without it, the key is not in the order. */
const sortKeys = {
  name: (name: string): string | undefined => name,
  expires: (name: string, { expires }: Expiring): string | undefined =>
    typeof expires === "number" ? formatSortableTime(expires) + name : undefined,
  hash: (name: string): string | undefined => formatSortableHash(hashKey(name)) + name,
} as const;

export type Order = keyof typeof sortKeys;

const indexCache = new WeakMap<KeyTable, Partial<Record<Order, SortedIndex>>>();

/** By what the keys are sorted, with their names, from `first` on. */
export const iterateKeys = (
  held: KeyTable,
  order: Order,
  first?: string,
): IterableIterator<[key: string, name: string]> => getIndex(held, order).entries(first);

export const countKeys = (held: KeyTable, order: Order = "name"): number =>
  getIndex(held, order).size;

const getIndex = (held: KeyTable, order: Order): SortedIndex => {
  let orders = indexCache.get(held);
  if (orders === undefined) indexCache.set(held, (orders = {}));
  let sorted = orders[order];
  if (sorted === undefined) {
    // A copy of the empty tree is a new one: the class is a default export, which loaders hand over in different ways.
    orders[order] = sorted = EmptyBTree.clone() as SortedIndex;
    for (const name of Object.keys(held)) addToIndex(sorted, order, name, held[name]);
  }
  return sorted;
};

const addToIndex = (sorted: SortedIndex, order: Order, name: string, keyed: Expiring): void => {
  const key = sortKeys[order](name, keyed);
  if (key !== undefined) sorted.set(key, name);
};

/** To be told of each change to the keys: what the key was before, and what it is now. */
export const updateIndexes = (
  held: KeyTable,
  name: string,
  before: Expiring | undefined,
  now: Expiring | undefined,
): void => {
  if (before !== undefined && now !== undefined && before.expires === now.expires) return;
  const orders = indexCache.get(held);
  if (orders === undefined) return;
  for (const [order, sorted] of Object.entries(orders) as [Order, SortedIndex][]) {
    if (order !== "expires" && before !== undefined && now !== undefined) continue;
    const [old, fresh] = [before, now].map((keyed) => keyed && sortKeys[order](name, keyed));
    if (old === fresh) continue;
    if (old !== undefined) sorted.delete(old);
    if (fresh !== undefined) sorted.set(fresh, name);
  }
};
