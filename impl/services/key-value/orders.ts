// The keys of a store in order: by name, by the time at which they expire, and by hash. All of it follows from the keys, so it is no
// part of the state. Each order is made when it is first needed, and then kept up to date.

import { EmptyBTree } from "sorted-btree";
import { checksum } from "../../runtime/wal/checksum.ts";
import type { ExpiryTime } from "./expiry-time.ts";

interface Sorted {
  readonly size: number;
  set(key: string, name: string): boolean;
  delete(key: string): boolean;
  entries(first?: string): IterableIterator<[key: string, name: string]>;
}

interface Keyed {
  readonly expires?: ExpiryTime;
}
type Held = Readonly<Record<string, Keyed>>;

const DIGITS = 16;
export const timeText = (time: number): string => String(time).padStart(DIGITS, "0");

/** Up to 2^32. */
export const hashOf = (name: string): number => checksum(Buffer.from(name));
export const hashText = (hash: number): string => String(hash).padStart(DIGITS, "0");

/** What a key is sorted by. Without it, the key is not in the order. */
const sortedBy = {
  name: (name: string): string | undefined => name,
  expires: (name: string, { expires }: Keyed): string | undefined =>
    typeof expires === "number" ? timeText(expires) + name : undefined,
  hash: (name: string): string | undefined => hashText(hashOf(name)) + name,
} as const;

export type Order = keyof typeof sortedBy;

const known = new WeakMap<Held, Partial<Record<Order, Sorted>>>();

/** By what the keys are sorted, with their names, from `first` on. */
export const inOrder = (
  held: Held,
  order: Order,
  first?: string,
): IterableIterator<[key: string, name: string]> => sortedIn(held, order).entries(first);

export const countOf = (held: Held, order: Order = "name"): number => sortedIn(held, order).size;

const sortedIn = (held: Held, order: Order): Sorted => {
  let orders = known.get(held);
  if (orders === undefined) known.set(held, (orders = {}));
  let sorted = orders[order];
  if (sorted === undefined) {
    // A copy of the empty tree is a new one: the class is a default export, which loaders hand over in different ways.
    orders[order] = sorted = EmptyBTree.clone() as Sorted;
    for (const name of Object.keys(held)) add(sorted, order, name, held[name]);
  }
  return sorted;
};

const add = (sorted: Sorted, order: Order, name: string, keyed: Keyed): void => {
  const key = sortedBy[order](name, keyed);
  if (key !== undefined) sorted.set(key, name);
};

/** To be told of each change to the keys: what the key was before, and what it is now. */
export const reordered = (
  held: Held,
  name: string,
  before: Keyed | undefined,
  now: Keyed | undefined,
): void => {
  if (before !== undefined && now !== undefined && before.expires === now.expires) return;
  const orders = known.get(held);
  if (orders === undefined) return;
  for (const [order, sorted] of Object.entries(orders) as [Order, Sorted][]) {
    if (order !== "expires" && before !== undefined && now !== undefined) continue;
    const [old, fresh] = [before, now].map((keyed) => keyed && sortedBy[order](name, keyed));
    if (old === fresh) continue;
    if (old !== undefined) sorted.delete(old);
    if (fresh !== undefined) sorted.set(fresh, name);
  }
};
