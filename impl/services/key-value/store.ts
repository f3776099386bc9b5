// What the nodes of a key-value store keep, and how it changes. Time is what the log says: it moves on with each command that brings a
// later one, and never goes back.
import { dictionary } from "../../kit/fields.ts";
import { countKeys, formatSortableTime, iterateKeys, updateIndexes } from "./indexes.ts";
import type { ExpiryTime } from "./integers.ts";

export interface StoredValue {
  readonly value: string;
  /** Of the last change to this key. */
  readonly version: number;
  /** Milliseconds since 1970. A key without it stays. */
  readonly expires?: ExpiryTime;
}

export interface Store {
  held: Record<string, StoredValue>;
  /** Of the last change to any key. */
  version: number;
  /** The latest time that a command has brought. */
  now?: number;
  /** Versions of watched keys that do not exist. Without them, a key that is written and deleted again would look unchanged. */
  absent?: { newer: Record<string, number>; older: Record<string, number>; count: number };
}

export const emptyStore = (): Store => ({ held: dictionary(), version: 0 });

/** The time now, for a command that was asked at this time by the clock of some node. */
export const getTime = (store: Store, asked = 0): number => Math.max(store.now ?? 0, asked);

export const findKey = ({ held }: Store, name: string): StoredValue | undefined =>
  Object.hasOwn(held, name) ? held[name] : undefined;

/** 0 for a key that neither exists nor is watched. */
export const getVersion = (store: Store, name: string): number => {
  const { newer = {}, older = {} } = store.absent ?? {};
  return (
    findKey(store, name)?.version ??
    [newer, older].find((some) => Object.hasOwn(some, name))?.[name] ??
    0
  );
};

/** Nobody tells when a watch ends, so at least this many are kept. A transaction whose key is forgotten fails as if it had changed. */
const MIN_WATCHED_KEYS = 10_000;

/** Gives the key a version, if it has none. */
export const watchKey = (store: Store, name: string): void => {
  if (getVersion(store, name) !== 0) return;
  if (store.absent === undefined || store.absent.count >= MIN_WATCHED_KEYS)
    store.absent = { newer: {}, older: store.absent?.newer ?? {}, count: 0 };
  store.absent.newer[name] = ++store.version;
  store.absent.count++;
};

/** Each change has a version of its own. A key that is overwritten keeps its time only if it is given again. */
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

/** Whether there was such a key. */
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

/** Keys whose time is up by then, the earliest first. */
function* listExpired({ held }: Store, now: number): Generator<string> {
  const end = formatSortableTime(now + 1);
  for (const [key, name] of iterateKeys(held, "expires")) {
    if (key >= end) return;
    yield name;
  }
}

/** Time moves on, and what has expired is removed. */
export const advanceTime = (store: Store, asked: number | undefined): void => {
  if (asked === undefined || asked <= (store.now ?? 0)) return;
  store.now = asked;
  if (countKeys(store.held, "expires") === 0) return;
  for (const name of [...listExpired(store, asked)]) dropKey(store, name, store.held[name]);
};

/** Whether one of these keys, or any at all, has expired by now and was not removed yet. */
export const hasExpired = (store: Store, now: number, names?: readonly string[]): boolean =>
  names === undefined
    ? listExpired(store, now).next().done !== true
    : names.some(
        (name) => Number(findKey(store, name)?.expires ?? Number.POSITIVE_INFINITY) <= now,
      );
