// The key-value store's state and its basic operations. Time comes from the log, so that all nodes
// agree: it advances with the timestamps of commands, and never goes back.
import { dictionary } from "../../kit/fields.ts";
import { countKeys, formatSortableTime, iterateKeys, updateIndexes } from "./indexes.ts";
import type { ExpiryTime } from "./integers.ts";

export interface StoredValue {
  readonly value: string;
  /** The version of the last change to this key. */
  readonly version: number;
  /** The expiry time in milliseconds since 1970. A key without one never expires. */
  readonly expires?: ExpiryTime;
}

export interface Store {
  held: Record<string, StoredValue>;
  /** The version of the last change to any key. */
  version: number;
  /** The latest timestamp of any logged command. */
  now?: number;
  /**
   * Versions of watched keys that do not exist. Without them, a key that is written and deleted
   * again would look unchanged.
   */
  absent?: { newer: Record<string, number>; older: Record<string, number>; count: number };
}

export const emptyStore = (): Store => ({ held: dictionary(), version: 0 });

/** Returns the effective time for a command with this timestamp. */
export const getTime = (store: Store, timestamp = 0): number => Math.max(store.now ?? 0, timestamp);

export const findKey = ({ held }: Store, name: string): StoredValue | undefined =>
  Object.hasOwn(held, name) ? held[name] : undefined;

/** Returns the key's version, or 0 if it neither exists nor is watched. */
export const getVersion = (store: Store, name: string): number => {
  const { newer = {}, older = {} } = store.absent ?? {};
  return (
    findKey(store, name)?.version ??
    [newer, older].find((generation) => Object.hasOwn(generation, name))?.[name] ??
    0
  );
};

/**
 * The store never learns that a watch has ended, so it keeps two generations of this size. A
 * transaction whose key was forgotten fails as if the key had changed.
 */
const MIN_WATCHED_KEYS = 10_000;

/** Gives the key a version, if it has none. */
export const watchKey = (store: Store, name: string): void => {
  if (getVersion(store, name) !== 0) return;
  if (store.absent === undefined || store.absent.count >= MIN_WATCHED_KEYS)
    store.absent = { newer: {}, older: store.absent?.newer ?? {}, count: 0 };
  store.absent.newer[name] = ++store.version;
  store.absent.count++;
};

/** Writes a key with a new version. The old expiry time is kept only if it is passed again. */
export const setKey = (store: Store, name: string, value: string, expires?: ExpiryTime): void => {
  const before = findKey(store, name);
  const version = ++store.version;
  const held = expires === undefined ? { value, version } : { value, version, expires };
  store.held[name] = held;
  if (before === undefined && store.absent !== undefined) {
    delete store.absent.newer[name];
    delete store.absent.older[name];
  }
  updateIndexes(store.held, name, before, held);
};

/** Deletes a key, and returns whether it existed. */
export const removeKey = (store: Store, name: string): boolean => {
  const before = findKey(store, name);
  if (before === undefined) return false;
  store.version++;
  dropKey(store, name, before);
  return true;
};

const dropKey = ({ held }: Store, name: string, before: StoredValue): void => {
  delete held[name];
  updateIndexes(held, name, before, undefined);
};

/** Yields the keys that have expired by `now`, earliest first. */
function* listExpired({ held }: Store, now: number): Generator<string> {
  const end = formatSortableTime(now + 1);
  for (const [key, name] of iterateKeys(held, "expires")) {
    if (key >= end) return;
    yield name;
  }
}

/** Advances the store's time, and removes the keys that have expired. */
export const advanceTime = (store: Store, timestamp: number | undefined): void => {
  if (timestamp === undefined || timestamp <= (store.now ?? 0)) return;
  store.now = timestamp;
  if (countKeys(store.held, "expires") === 0) return;
  for (const name of [...listExpired(store, timestamp)]) dropKey(store, name, store.held[name]);
};

/** Whether one of the named keys has expired but is still stored. Without names, it checks all. */
export const hasExpired = (store: Store, now: number, names?: readonly string[]): boolean =>
  names === undefined
    ? listExpired(store, now).next().done !== true
    : names.some(
        (name) => Number(findKey(store, name)?.expires ?? Number.POSITIVE_INFINITY) <= now,
      );
