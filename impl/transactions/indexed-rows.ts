/**
 * The multi-version store of versioned-store.ts in a B-tree, for any number of rows. It also
 * collects history, which is the overwritten versions and the markers of deleted rows, whether or
 * not their key is written again.
 *
 * Rows are never edited in place, so they can be shared with snapshots and log entries.
 *
 * Spec: specs/transactions/snapshot-isolation/snapshot-isolation.ts
 */
import { EmptyBTree, type ISortedMap } from "sorted-btree";
import type { Row, Version } from "./snapshot-isolation/versioned-store.ts";
import type { Span } from "./two-phase-locking/lock-manager.ts";

interface SortedMap<V> extends ISortedMap<string, V> {
  /** Returns a copy that shares its nodes until either map changes them. */
  clone(): SortedMap<V>;
}

/** Clones the empty tree, because loaders expose the class, a default export, in different ways. */
export const createSortedMap = <V>(): SortedMap<V> => EmptyBTree.clone() as SortedMap<V>;

/** The length that each version counts for, in addition to its key and value. */
const VERSION_OVERHEAD = 32;

const measureVersions = (key: string, versions: readonly Version[]): number =>
  versions.reduce(
    (sum, { value }) => sum + VERSION_OVERHEAD + key.length + (value?.length ?? 0),
    0,
  );

/** Returns the length of the part of a row that is not history. */
const measureLive = (row: Row | undefined): number =>
  row === undefined || row.versions.at(-1)?.value === null
    ? 0
    : measureVersions(row.key, row.versions.slice(-1));

/** Returns the first snapshot that no longer needs the row's oldest version, if there is one. */
const getExpiry = ({ versions }: Row): number | undefined =>
  versions[1]?.at ?? (versions[0].value === null ? versions[0].at : undefined);

const toExpiryKey = (row: Row | undefined): string | undefined => {
  const expiry = row && getExpiry(row);
  return expiry === undefined ? undefined : String(expiry).padStart(16, "0") + row?.key;
};

/** Returns a row's value in a snapshot (default: the latest), or null if it has none. */
export const readRow = ({ versions }: Row, snapshot = Number.POSITIVE_INFINITY): string | null =>
  versions.findLast(({ at }) => at <= snapshot)?.value ?? null;

export class IndexedRows {
  readonly #rows = createSortedMap<Row>();
  /** The rows that have history, in the order in which it expires. */
  readonly #byExpiry = createSortedMap<Row>();
  #historyLength = 0;

  constructor(rows: readonly Row[] = []) {
    this.paste(rows);
  }

  /** Iterates over the rows of a span. The store must not change meanwhile. */
  *rowsIn({ from, until }: Span): Iterable<Row> {
    for (const [key, row] of this.#rows.entries(from)) {
      if (until !== null && key >= until) return;
      yield row;
    }
  }

  /** Returns all rows as they are now, in constant time. Later changes do not affect them. */
  captureRows(): Iterable<Row> {
    return this.#rows.clone().values();
  }

  /** Whether the key has a version newer than the snapshot, so that another committer won. */
  isChanged(key: string, snapshot: number): boolean {
    return (this.#rows.get(key)?.versions.at(-1)?.at ?? 0) > snapshot;
  }

  /** Adds a version, and keeps the earlier ones until they are collected. */
  write(key: string, version: Version): void {
    this.append({ key, versions: [version] });
  }

  /** Adds a row's versions after those that its key has. */
  append(row: Row): void {
    const { key, versions } = row;
    const before = this.#rows.get(key);
    const after = before === undefined ? row : { key, versions: before.versions.concat(versions) };
    this.#replace(key, before, after, measureVersions(key, versions));
  }

  /** Drops the history that no snapshot at or after `oldest` can see. */
  collect(oldest: number): void {
    for (let row = this.#nextToExpire(); row !== undefined; row = this.#nextToExpire()) {
      if (getExpiry(row)! > oldest) return;
      const { key, versions } = row;
      let count = 0;
      while (count + 1 < versions.length && versions[count + 1].at <= oldest) count++;
      const { at, value } = versions[count];
      if (count + 1 === versions.length && value === null && at <= oldest) count++;
      const after =
        count === versions.length ? undefined : { key, versions: versions.slice(count) };
      this.#replace(key, row, after, -measureVersions(key, versions.slice(0, count)));
    }
  }

  /**
   * Drops the oldest history until at most `maxLength` is left. Returns the oldest snapshot that
   * this leaves intact, or 0 if nothing was dropped.
   */
  shrinkHistory(maxLength: number): number {
    let oldest = 0;
    while (this.#historyLength > maxLength) {
      oldest = getExpiry(this.#nextToExpire()!)!;
      this.collect(oldest);
    }
    return oldest;
  }

  /** Removes all rows of a span. */
  cut(span: Span): void {
    for (const row of [...this.rowsIn(span)])
      this.#replace(row.key, row, undefined, -measureVersions(row.key, row.versions));
  }

  /** Inserts rows that were read from another store. */
  paste(rows: readonly Row[]): void {
    for (const row of rows) {
      const { key, versions } = row;
      const before = this.#rows.get(key);
      const growth = measureVersions(key, versions) - measureVersions(key, before?.versions ?? []);
      this.#replace(key, before, versions.length === 0 ? undefined : row, growth);
    }
  }

  #nextToExpire(): Row | undefined {
    const first = this.#byExpiry.minKey();
    return first === undefined ? undefined : this.#byExpiry.get(first);
  }

  /** `growth` is the change in the length of all the row's versions. */
  #replace(key: string, before: Row | undefined, after: Row | undefined, growth: number): void {
    this.#historyLength += growth - measureLive(after) + measureLive(before);
    const [oldEntry, newEntry] = [toExpiryKey(before), toExpiryKey(after)];
    if (oldEntry !== undefined) this.#byExpiry.delete(oldEntry);
    if (after === undefined) return void this.#rows.delete(key);
    this.#rows.set(key, after);
    if (newEntry !== undefined) this.#byExpiry.set(newEntry, after);
  }
}
