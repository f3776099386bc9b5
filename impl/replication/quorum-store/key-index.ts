// A replica's keys in order, so that a page of a `list` costs only as much as the keys on it.
//
// The state must stay plain data, so the index lives in a WeakMap. It is built by the first `list`.
// Keys are only ever added, because a deleted key keeps its tombstone.
import { bucketEntries } from "../../runtime/buckets.ts";
import { defineLimit } from "../../runtime/limit.ts";
import type { Copies } from "./copies.ts";

interface KeyIndex {
  sorted: string[];
  /** The keys that were added since the last `list`. Writes leave the sorting to it. */
  added: string[];
}

/** For more new keys than this, one sort is cheaper than inserting each. */
const MAX_INSERTIONS = defineLimit("quorum-store.maxInsertions", 256, { tiny: 0 });

const indices = new WeakMap<Copies, KeyIndex>();

export const indexNewKey = (copies: Copies, key: string): void => {
  indices.get(copies)?.added.push(key);
};

/** Yields the keys that have `prefix` and follow `after`, in order. */
export function* scanKeys(copies: Copies, prefix: string, after: string): Iterable<string> {
  const keys = getSortedKeys(copies);
  for (let i = countBefore(keys, after > prefix ? after : prefix); i < keys.length; i++) {
    if (!keys[i].startsWith(prefix)) return;
    if (keys[i] !== after) yield keys[i];
  }
}

const getSortedKeys = (copies: Copies): readonly string[] => {
  const index = indices.get(copies) ?? {
    sorted: [],
    added: bucketEntries(copies).map(([key]) => key),
  };
  indices.set(copies, index);
  if (index.added.length > MAX_INSERTIONS.value)
    index.sorted = index.sorted.concat(index.added).sort();
  else for (const key of index.added) index.sorted.splice(countBefore(index.sorted, key), 0, key);
  index.added = [];
  return index.sorted;
};

/** Returns the number of keys that are less than `key`, by binary search. */
const countBefore = (sorted: readonly string[], key: string): number => {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sorted[middle] < key) low = middle + 1;
    else high = middle;
  }
  return low;
};
