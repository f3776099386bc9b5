/**
 * A multi-version store for snapshot isolation. A transaction reads everything as of one moment,
 * its snapshot, while others write. It may commit only if no key that it writes has got a new
 * version since its snapshot: the first committer wins.
 *
 * Timestamps determine which versions belong to a snapshot. The caller assigns them, and a new
 * one must be later than every snapshot that has read the key.
 *
 * Source: Berenson et al., "A Critique of ANSI SQL Isolation Levels", SIGMOD 1995.
 * Spec:   specs/transactions/snapshot-isolation/snapshot-isolation.ts
 */
import type { Span } from "../two-phase-locking/lock-manager.ts";

/** One committed value of a key. */
export interface Version {
  /** The commit timestamp. */
  readonly at: number;
  /** The value, or null if the key was deleted. */
  readonly value: string | null;
}

/** A key with its retained versions. */
export interface Row {
  /** The key. */
  readonly key: string;
  /** The versions, oldest first. There is at least one. */
  readonly versions: Version[];
}

/** The rows, sorted by key. It is plain JSON that is edited in place. */
export type VersionedStore = Row[];

/** Returns the index of the first row whose key is at least `key`. */
const lowerBound = (store: VersionedStore, key: string): number => {
  let [from, to] = [0, store.length];
  while (from < to) {
    const middle = (from + to) >>> 1;
    if (store[middle].key < key) from = middle + 1;
    else to = middle;
  }
  return from;
};

const findRow = (store: VersionedStore, key: string): Row | undefined => {
  const row = store[lowerBound(store, key)];
  return row?.key === key ? row : undefined;
};

/** Returns a key's value in a snapshot (default: the latest), or null if it has none. */
const read = (
  store: VersionedStore,
  key: string,
  snapshot = Number.POSITIVE_INFINITY,
): string | null =>
  findRow(store, key)?.versions.findLast(({ at }) => at <= snapshot)?.value ?? null;

/** Returns the index of a span's first row, and the index after its last. */
const findBounds = (store: VersionedStore, { from, until }: Span): [number, number] => {
  if (until === undefined)
    throw new TypeError(
      "expected a span { from, until }. For one without an end, pass until: null.",
    );
  return [lowerBound(store, from), until === null ? store.length : lowerBound(store, until)];
};

/** Returns the rows of a span, with all their versions. */
const rowsIn = (store: VersionedStore, span: Span): Row[] =>
  store.slice(...findBounds(store, span));

/** Whether the key has a version newer than the snapshot, so that another committer won. */
const isChanged = (store: VersionedStore, key: string, snapshot: number): boolean => {
  if (snapshot === undefined)
    throw new TypeError("isChanged: the snapshot is missing. Pass its timestamp after the key.");
  return (findRow(store, key)?.versions.at(-1)?.at ?? 0) > snapshot;
};

/**
 * Adds a version. With `oldest`, it drops the key's versions that no snapshot from then on can see,
 * so `Infinity` keeps only the latest. Without it, all are kept.
 */
const write = (
  store: VersionedStore,
  key: string,
  version: Version,
  oldest = Number.NEGATIVE_INFINITY,
): void => {
  // A bare string or array has a method called `at`.
  if (version?.at === undefined || typeof version.at === "function")
    throw new TypeError("write: the version has no timestamp. Pass { at, value } after the key.");
  const index = lowerBound(store, key);
  if (store[index]?.key !== key) store.splice(index, 0, { key, versions: [] });
  const { versions } = store[index];
  // Commits can arrive out of order, and reads rely on sorted versions.
  let position = versions.length;
  while (position > 0 && Number(versions[position - 1].at) > Number(version.at)) position--;
  versions.splice(position, 0, version);
  // Nothing can be dropped, so do not search a history that keeps growing.
  if (versions[0].at > oldest) return;
  const oldestVisible = versions.findLastIndex(({ at }) => at <= oldest);
  if (oldestVisible > 0) versions.splice(0, oldestVisible);
  // If only a deletion is left, no snapshot can see the key.
  if (versions.length === 1 && versions[0].value === null) store.splice(index, 1);
};

/** Removes and returns all rows of a span. */
const cut = (store: VersionedStore, span: Span): Row[] => {
  const [first, end] = findBounds(store, span);
  return store.splice(first, end - first);
};

/** Inserts rows that were cut from another store. */
const paste = (store: VersionedStore, rows: readonly Row[]): void => {
  for (const row of rows) {
    const index = lowerBound(store, row.key);
    store.splice(index, store[index]?.key === row.key ? 1 : 0, row);
  }
};

/** Reads and writes a `VersionedStore`, a multi-version store for snapshot isolation. */
export const versionedStore = { read, rowsIn, isChanged, write, cut, paste } as const;
