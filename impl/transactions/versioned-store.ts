/**
 * A store that keeps versions of each key, so that a transaction can read everything as it was at one moment, its snapshot, while
 * others write. A transaction may commit if nobody has committed a version of what it writes since its snapshot: the first
 * committer wins.
 *
 * The store is plain JSON that the functions edit in place. Versions have timestamps, which say what belongs to a snapshot. How they
 * are given is for others to say; those of one key have to increase.
 *
 * Source: Berenson et al., "A Critique of ANSI SQL Isolation Levels", SIGMOD 1995.
 * Spec:   specs/transactions/snapshot-isolation.ts
 */
import type { Span } from "./lock-manager.ts";

export interface Version {
  readonly at: number;
  /** null: the key was deleted. */
  readonly value: string | null;
}

export interface Row {
  readonly key: string;
  /** The newest last; there is at least one. */
  readonly versions: Version[];
}

/** In the order of their keys. */
export type VersionedStore = Row[];

/** The place of the first row whose key is not less. */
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

/** The value of a key in a snapshot, or the latest one. null if there is none. */
const read = (
  store: VersionedStore,
  key: string,
  snapshot = Number.POSITIVE_INFINITY,
): string | null =>
  findRow(store, key)?.versions.findLast(({ at }) => at <= snapshot)?.value ?? null;

/** The rows of a span, with all their versions. */
const rowsIn = (store: VersionedStore, { from, until }: Span): Row[] =>
  store.slice(lowerBound(store, from), until === null ? store.length : lowerBound(store, until));

/** Whether a version was committed since the snapshot: then another committer was first. */
const isChanged = (store: VersionedStore, key: string, snapshot: number): boolean =>
  (findRow(store, key)?.versions.at(-1)?.at ?? 0) > snapshot;

/** Adds a version, and drops those that no snapshot from `oldest` on can show. */
const write = (
  store: VersionedStore,
  key: string,
  version: Version,
  oldest = Number.POSITIVE_INFINITY,
): void => {
  const place = lowerBound(store, key);
  if (store[place]?.key !== key) store.splice(place, 0, { key, versions: [] });
  const { versions } = store[place];
  versions.push(version);
  const shown = versions.findLastIndex(({ at }) => at <= oldest);
  if (shown > 0) versions.splice(0, shown);
  // Where a deletion is all that is left, no snapshot shows the key.
  if (versions.length === 1 && versions[0].value === null && versions[0].at <= oldest)
    store.splice(place, 1);
};

/** Takes all rows of a span out of the store. */
const cut = (store: VersionedStore, { from, until }: Span): Row[] => {
  const first = lowerBound(store, from);
  return store.splice(first, (until === null ? store.length : lowerBound(store, until)) - first);
};

/** Puts in rows that were cut from another store. */
const paste = (store: VersionedStore, rows: readonly Row[]): void => {
  for (const row of rows) {
    const place = lowerBound(store, row.key);
    store.splice(place, store[place]?.key === row.key ? 1 : 0, row);
  }
};

export const versionedStore = { read, rowsIn, isChanged, write, cut, paste } as const;
