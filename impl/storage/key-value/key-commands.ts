// The Redis commands that work on keys in general: deleting, renaming and listing them.
import { BASE64_MARK } from "./binary-text.ts";
import { ALL_KEYS, type CommandHandler, ONE_KEY, type StoreCommands, TWO_KEYS } from "./command.ts";
import { compileGlob, getLiteralPrefix } from "./glob.ts";
import { parseInteger } from "./integers.ts";
import { CallError, MAX_REPLIES_LENGTH, OK, type Reply, syntaxError } from "./reply.ts";
import {
  findKey,
  getKeys,
  getVersion,
  removeAllKeys,
  removeKey,
  type Store,
  setKey,
} from "./store.ts";

const count = (keys: readonly string[], isCounted: (key: string) => boolean): number =>
  keys.filter(isCounted).length;

const del: CommandHandler = (store, keys) => count(keys, (key) => removeKey(store, key));
const exists: CommandHandler = (store, keys) =>
  count(keys, (key) => findKey(store, key) !== undefined);

/** Deletes a key only if it has this value, so that only a lock's holder can release it. */
const deleteIf = (store: Store, key: string, expected: string): Reply =>
  findKey(store, key)?.value === expected && removeKey(store, key) ? 1 : 0;

const delex: CommandHandler = (store, [key, condition, expected, ...rest]) => {
  if (condition === undefined) return del(store, [key], 0);
  if (condition.toUpperCase() !== "IFEQ" || expected === undefined || rest.length > 0)
    throw syntaxError();
  return deleteIf(store, key, expected);
};

/** Renames a key, which keeps its expiry time. */
const rename = (store: Store, from: string, to: string): void => {
  const entry = findKey(store, from);
  if (entry === undefined) throw new CallError("ERR no such key");
  if (from === to) return;
  removeKey(store, from);
  setKey(store, to, entry.value, entry.expires);
};

const flush: CommandHandler = (store, args) => {
  if (args.length > 1 || args.some((option) => !["ASYNC", "SYNC"].includes(option.toUpperCase())))
    throw syntaxError();
  removeAllKeys(store);
  return OK;
};

/**
 * Returns a page of keys in the order of their hashes. The cursor is the next hash to visit. So it
 * means the same on every node, and a key that exists throughout a scan is always returned.
 */
const scan = (store: Store, [cursor, ...options]: readonly string[]): Reply => {
  if (!/^\d+$/.test(cursor)) throw new CallError("ERR invalid cursor");
  let [pageSize, matches, type] = [10, (_: string): boolean => true, "string"];
  for (let at = 0; at < options.length; at += 2) {
    const [option, value] = [options[at].toUpperCase(), options[at + 1]];
    if (value === undefined) throw syntaxError();
    if (option === "MATCH") matches = compileGlob(value);
    else if (option === "TYPE") type = value.toLowerCase();
    else if (option === "COUNT") pageSize = Number(parseInteger(value));
    else throw syntaxError();
  }
  if (pageSize < 1) throw syntaxError();
  const found: string[] = [];
  let visited = 0;
  // Keys with the same hash belong to the same page.
  for (const [hash, names] of getKeys(store).byHash(Number(cursor))) {
    if (visited >= Math.min(pageSize, MAX_SCAN_COUNT)) return [String(hash), found];
    visited += names.length;
    if (type === "string") found.push(...names.filter(matches));
  }
  return ["0", found];
};

/** As in Redis, `COUNT` is only a hint. A larger page would pause the node. */
const MAX_SCAN_COUNT = 10_000;

/** Visits only the keys that begin like the pattern, and stops once the reply is too long anyway. */
const listKeys: CommandHandler = (store, [pattern]) => {
  const matches = compileGlob(pattern);
  const prefix = getLiteralPrefix(pattern);
  const found: string[] = [];
  let length = 0;
  for (const start of prefix === "" ? [""] : [prefix, BASE64_MARK])
    for (const [name] of getKeys(store).byName(start)) {
      if (!name.startsWith(start) || length > MAX_REPLIES_LENGTH) break;
      if (!matches(name)) continue;
      found.push(name);
      length += name.length + 8;
    }
  return found;
};

export const keyCommands: StoreCommands = {
  DEL: { arity: -2, keys: ALL_KEYS, run: del },
  UNLINK: { arity: -2, keys: ALL_KEYS, run: del },
  DELIFEQ: {
    arity: 3,
    keys: ONE_KEY,
    run: (store, [key, expected]) => deleteIf(store, key, expected),
  },
  DELEX: { arity: -2, keys: ONE_KEY, run: delex },
  RENAME: {
    arity: 3,
    keys: TWO_KEYS,
    run: (store, [from, to]) => {
      rename(store, from, to);
      return OK;
    },
  },
  RENAMENX: {
    arity: 3,
    keys: TWO_KEYS,
    run: (store, [from, to]) => {
      const targetExists = findKey(store, from) !== undefined && findKey(store, to) !== undefined;
      if (!targetExists) rename(store, from, to);
      return targetExists ? 0 : 1;
    },
  },
  EXISTS: { arity: -2, isRead: true, keys: ALL_KEYS, run: exists },
  TOUCH: { arity: -2, isRead: true, keys: ALL_KEYS, run: exists },
  TYPE: {
    arity: 2,
    isRead: true,
    keys: ONE_KEY,
    run: (store, [key]) => ({ status: findKey(store, key) ? "string" : "none" }),
  },
  DBSIZE: { arity: 1, isRead: true, run: (store) => getKeys(store).size },
  KEYS: { arity: 2, isRead: true, run: listKeys },
  SCAN: { arity: -2, isRead: true, run: scan },
  FLUSHDB: { arity: -1, run: flush },
  FLUSHALL: { arity: -1, run: flush },
  /** Returns the keys' versions. A transaction later checks that they have not changed. */
  WATCH: {
    arity: -2,
    isRead: true,
    keys: ALL_KEYS,
    run: (store, names) => names.map((name) => getVersion(store, name)),
  },
};
