// Calls about keys, whatever their values are.
import { ALL, BOTH, type Calls, ONE, type Run } from "./call.ts";
import { globOf } from "./glob.ts";
import { integerOf } from "./integers.ts";
import { countOf, hashOf, hashText, inOrder } from "./orders.ts";
import { CallError, OK, type Reply, syntaxError } from "./reply.ts";
import { emptyStore, find, remove, type Store, versionOf, write } from "./store.ts";

const count = (keys: readonly string[], isCounted: (key: string) => boolean): number =>
  keys.filter(isCounted).length;

const del: Run = (store, keys) => count(keys, (key) => remove(store, key));
const exists: Run = (store, keys) => count(keys, (key) => find(store, key) !== undefined);

/** Deletes a key only if it has this value: so that a lock is released by its holder alone. */
const deleteIf = (store: Store, key: string, expected: string): Reply =>
  find(store, key)?.value === expected && remove(store, key) ? 1 : 0;

const delex: Run = (store, [key, condition, expected, ...rest]) => {
  if (condition === undefined) return del(store, [key], 0);
  if (condition.toUpperCase() !== "IFEQ" || expected === undefined || rest.length > 0)
    throw syntaxError();
  return deleteIf(store, key, expected);
};

/** The key takes its time along. */
const rename = (store: Store, from: string, to: string): void => {
  const held = find(store, from);
  if (held === undefined) throw new CallError("ERR no such key");
  if (from === to) return;
  remove(store, from);
  write(store, to, held.value, held.expires);
};

const clear: Run = (store, words) => {
  if (words.length > 1 || words.some((word) => !["ASYNC", "SYNC"].includes(word.toUpperCase())))
    throw syntaxError();
  store.held = emptyStore().held;
  store.version++;
  return OK;
};

/**
 * The keys in the order of their hashes, some at a time. The cursor is the least hash that is still to come, so that it means the same
 * on every node, and a key that stays is found whatever else changes.
 */
const scan = (store: Store, [cursor, ...options]: readonly string[]): Reply => {
  if (!/^\d+$/.test(cursor)) throw new CallError("ERR invalid cursor");
  let [most, matches, type] = [10, (_: string): boolean => true, "string"];
  for (let at = 0; at < options.length; at += 2) {
    const [option, value] = [options[at].toUpperCase(), options[at + 1]];
    if (value === undefined) throw syntaxError();
    if (option === "MATCH") matches = globOf(value);
    else if (option === "TYPE") type = value.toLowerCase();
    else if (option === "COUNT") most = Number(integerOf(value));
    else throw syntaxError();
  }
  if (most < 1) throw syntaxError();
  const found: string[] = [];
  let last: string | undefined;
  let seen = 0;
  for (const [, name] of inOrder(store.held, "hash", hashText(Number(cursor)))) {
    // Keys with the same hash belong to the same page.
    if (seen >= most && last !== undefined && hashOf(name) !== hashOf(last))
      return [String(hashOf(name)), found];
    last = name;
    seen++;
    if (type === "string" && matches(name)) found.push(name);
  }
  return ["0", found];
};

export const keys: Calls = {
  DEL: { arity: -2, keys: ALL, run: del },
  UNLINK: { arity: -2, keys: ALL, run: del },
  DELIFEQ: { arity: 3, keys: ONE, run: (store, [key, expected]) => deleteIf(store, key, expected) },
  DELEX: { arity: -2, keys: ONE, run: delex },
  RENAME: {
    ...{ arity: 3, keys: BOTH },
    run: (store, [from, to]) => {
      rename(store, from, to);
      return OK;
    },
  },
  RENAMENX: {
    ...{ arity: 3, keys: BOTH },
    run: (store, [from, to]) => {
      const isTaken = find(store, from) !== undefined && find(store, to) !== undefined;
      if (!isTaken) rename(store, from, to);
      return isTaken ? 0 : 1;
    },
  },
  EXISTS: { arity: -2, isRead: true, keys: ALL, run: exists },
  TOUCH: { arity: -2, isRead: true, keys: ALL, run: exists },
  TYPE: {
    arity: 2,
    isRead: true,
    keys: ONE,
    run: (store, [key]) => ({ status: find(store, key) ? "string" : "none" }),
  },
  DBSIZE: { arity: 1, isRead: true, run: ({ held }) => countOf(held) },
  KEYS: {
    arity: 2,
    isRead: true,
    run: ({ held }, [pattern]) => Object.keys(held).filter(globOf(pattern)),
  },
  SCAN: { arity: -2, isRead: true, run: scan },
  FLUSHDB: { arity: -1, run: clear },
  FLUSHALL: { arity: -1, run: clear },
  /** The versions of keys: a transaction can ask that they are still the same. */
  WATCH: {
    arity: -2,
    isRead: true,
    keys: ALL,
    run: (store, names) => names.map((name) => versionOf(store, name)),
  },
};
