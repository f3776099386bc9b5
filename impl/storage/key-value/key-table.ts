// The keys of a store, sorted by name, by hash and by expiry time. All three are B-trees that are
// always up to date, so no command ever has to sort or rehash the whole store.
import { EmptyBTree, type ISortedMap } from "sorted-btree";
import { checksum } from "../../runtime/crc32c.ts";
import { defineLimit } from "../../runtime/limit.ts";
import type { ExpiryTime } from "./integers.ts";

export interface StoredValue {
  readonly value: string;
  /** The version of the last change to this key. */
  readonly version: number;
  /** The expiry time in milliseconds since 1970. A key without one never expires. */
  readonly expires?: ExpiryTime;
}

/** `clone` takes constant time, because the copies share their nodes until one of them changes. */
type Tree<K, V> = ISortedMap<K, V> & { clone(): Tree<K, V> };

/** The class is a default export, which loaders expose in different ways. */
const BTree = EmptyBTree.constructor as new <K, V>(
  entries: undefined,
  compare: (a: K, b: K) => number,
) => Tree<K, V>;

const createTree = <K extends string | number, V>(): Tree<K, V> =>
  new BTree<K, V>(undefined, (a, b) => (a < b ? -1 : a === b ? 0 : 1));

const TIME_DIGITS = 16;
export const formatSortableTime = (time: number): string => String(time).padStart(TIME_DIGITS, "0");

/** Returns an unsigned 32-bit hash. */
export const hashKey = (name: string): number => checksum(Buffer.from(name));

/** V8 stores a signed 32-bit integer without allocating. */
const toSigned = (hash: number): number => hash - 2 ** 31;

/** The approximate memory of a key, apart from its name and value. */
const KEY_OVERHEAD_BYTES = 200;

const WIDE_CHARACTER = /[\u0100-\uffff]/;
/** Latin-1 that JSON does not escape. Matching all of it is faster than searching for the rest. */
const PLAIN_TEXT = /^[\x20\x21\x23-\x5b\x5d-\xff]*$/;

/**
 * The log holds text as JSON, in which a zero byte takes six characters. One character beyond
 * Latin-1 makes V8 use two bytes for every character of a string.
 */
const measureText = (text: string): number =>
  PLAIN_TEXT.test(text)
    ? text.length
    : (WIDE_CHARACTER.test(text) ? 2 : 1) * (JSON.stringify(text).length - 2);

/** A time beyond 2^53 ms is a string, and is never reached. */
const toExpiryKey = (name: string, entry: StoredValue | undefined): string | undefined =>
  typeof entry?.expires === "number" ? formatSortableTime(entry.expires) + name : undefined;

/** This many keys can be copied, or written back to the tree, without a noticeable pause. */
const MAX_CACHED_KEYS = defineLimit("store.maxCachedKeys", 2 ** 14, { tiny: 1 });

type Entry = readonly [name: string, entry: StoredValue];

function* withCachedValues(
  entries: Iterable<Entry>,
  cache: ReadonlyMap<string, StoredValue> | undefined,
): Iterable<Entry> {
  for (const [name, entry] of entries) yield [name, cache?.get(name) ?? entry];
}

export class KeyTable {
  /**
   * Holds all keys while the store is small, because it is faster than the tree. Overwriting a key
   * then leaves the tree's value stale.
   */
  #cache: Map<string, StoredValue> | undefined = new Map();
  readonly #byName = createTree<string, StoredValue>();
  /** Holds a sorted list only where hashes collide. */
  readonly #byHash = createTree<number, string | readonly string[]>();
  readonly #byExpiry = createTree<string, string>();
  /** The approximate memory of all keys and values. */
  bytes = 0;
  /** How many values count as more than their length. Without any, an old value needs no scan. */
  #inflatedCount = 0;

  get size(): number {
    return this.#byName.size;
  }

  get(name: string): StoredValue | undefined {
    return (this.#cache ?? this.#byName).get(name);
  }

  /** Writes a key, or deletes it if `entry` is undefined. Returns what it held before. */
  set(name: string, entry: StoredValue | undefined): StoredValue | undefined {
    const before = this.get(name);
    if (entry === undefined) {
      this.#byName.delete(name);
      this.#cache?.delete(name);
    } else {
      if (before === undefined || this.#cache === undefined) this.#byName.set(name, entry);
      this.#cache?.set(name, entry);
    }
    if (this.#cache !== undefined && this.#cache.size > MAX_CACHED_KEYS.value) {
      for (const [key, value] of this.#cache) this.#byName.set(key, value);
      this.#cache = undefined;
    }
    if (before !== undefined) this.#subtractValue(before.value);
    if (entry !== undefined) this.#addValue(entry.value);
    if ((before === undefined) !== (entry === undefined)) {
      this.bytes += (entry === undefined ? -1 : 1) * (measureText(name) + KEY_OVERHEAD_BYTES);
      this.#updateHashIndex(name, entry !== undefined);
    }
    if (before?.expires !== entry?.expires) {
      const [oldKey, newKey] = [toExpiryKey(name, before), toExpiryKey(name, entry)];
      if (oldKey !== undefined) this.#byExpiry.delete(oldKey);
      if (newKey !== undefined) this.#byExpiry.set(newKey, name);
    }
    return before;
  }

  #addValue(value: string): void {
    const bytes = measureText(value);
    this.bytes += bytes;
    if (bytes > value.length) this.#inflatedCount++;
  }

  #subtractValue(value: string): void {
    const bytes = this.#inflatedCount === 0 ? value.length : measureText(value);
    this.bytes -= bytes;
    if (bytes > value.length) this.#inflatedCount--;
  }

  #updateHashIndex(name: string, exists: boolean): void {
    const hash = toSigned(hashKey(name));
    if (exists && this.#byHash.set(hash, name, false)) return;
    const others = [this.#byHash.get(hash) ?? []].flat().filter((other) => other !== name);
    const names = exists ? [...others, name].sort() : others;
    if (names.length === 0) this.#byHash.delete(hash);
    else this.#byHash.set(hash, names.length === 1 ? names[0] : names);
  }

  /** Iterates in the order of names, from `first`. The table must not change meanwhile. */
  byName(first?: string): Iterable<Entry> {
    return withCachedValues(this.#byName.entries(first), this.#cache);
  }

  /** Like `byName`, but later changes do not affect it. */
  capture(): Iterable<Entry> {
    return withCachedValues(this.#byName.clone().entries(), this.#cache && new Map(this.#cache));
  }

  /** Yields each hash from `first` on, with the names that have it. */
  *byHash(first: number): Iterable<[hash: number, names: readonly string[]]> {
    for (const [hash, names] of this.#byHash.entries(toSigned(first)))
      yield [hash + 2 ** 31, typeof names === "string" ? [names] : names];
  }

  hasExpired(now: number): boolean {
    const first = this.#byExpiry.minKey();
    return first !== undefined && first < formatSortableTime(now + 1);
  }

  /** Returns the keys that have expired by `now`, earliest first. */
  listExpired(now: number): string[] {
    if (!this.hasExpired(now)) return [];
    return this.#byExpiry.getRange("", formatSortableTime(now + 1), false).map(([, name]) => name);
  }
}
