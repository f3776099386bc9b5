// A key-value store as a deterministic state machine. A replicated log such as Raft runs it on
// several nodes, for example through `quorate run raft`.
//
// It has its own commands (`get`, `put`, …), and it executes batches of Redis commands (`run` and
// `read`) through `execute.ts` and the `*-commands.ts` tables. `store.ts` holds the data for both.
// `store-chunks.ts` streams it, `admission.ts` checks writes before they are logged, and `watch.ts`
// and `waiting.ts` follow its changes. `list-keys.ts` joins the pages of a list. `redis/` is the
// server that speaks the Redis protocol.

import { addWatchSupport, trustBuiltInReads } from "../../kit/built-in-machines.ts";
import { clock, clockRewind } from "../../kit/clock.ts";
import { feedCursor } from "../../kit/feed.ts";
import { name, natural, text, z } from "../../kit/fields.ts";
import { describeOversizedPage, pageLimit, withMore } from "../../kit/paged-list.ts";
import { createRefusal } from "../../kit/refusals.ts";
import { replicated } from "../../kit/state-machine.ts";
import { admitWrite } from "./admission.ts";
import { fromStoredKey, RESERVED, toStoredKey } from "./binary-text.ts";
import { type Change, type Cursor, isBefore } from "./change-history.ts";
import { collectKeys, executeCommands } from "./execute.ts";
import { parseNarrowTime, parseWideTime } from "./integers.ts";
import { KEYS_OF_ONE_MOMENT } from "./list-keys.ts";
import { reply } from "./reply.ts";
import { isFromOtherRestore, markRestored, skipVersionsAtFirstWrite } from "./restored-versions.ts";
import {
  advanceTime,
  capExpiry,
  countWrite,
  emptyStore,
  findKey,
  getCursor,
  getHistory,
  getKeys,
  getTime,
  getVersion,
  hasExpired,
  removeKey,
  type Store,
  setKey,
  watchKey,
} from "./store.ts";
import { storeChunks } from "./store-chunks.ts";
import { MAX_VALUE_BYTES } from "./string-commands.ts";
import { shouldWatchWait, watchSupport } from "./waiting.ts";
import { openWatch } from "./watch.ts";

const key = name(1_024).describe("name of the key");
const value = text(MAX_VALUE_BYTES).describe(`text of up to ${MAX_VALUE_BYTES} UTF-16 units`);
const version = natural;
const ttl = natural.min(1).optional().describe("milliseconds after which the key expires");
const now = clock;
/** Lets `now` set the store's time back. See `admitWrite`. */
const rewind = clockRewind;

const cursor = z.tuple([natural, natural]).readonly();
const change: z.ZodType<Change> = z.union([
  z.object({
    type: z.literal("put"),
    version,
    key: z.string(),
    value: z.string(),
    expires: natural.exactOptional(),
  }),
  z.object({ type: z.enum(["delete", "expire"]), version, key: z.string() }),
  z.object({ type: z.literal("flush"), version }),
]);

/** Redis commands, each as its name and arguments. `binary-text.ts` encodes binary data. */
const calls = z
  .array(z.array(z.string()).min(1))
  .min(1)
  .describe('Redis commands, such as [["SET","a","1"],["GET","a"]]');
/**
 * Marks the commands as one transaction: all are executed, even if their replies do not all fit.
 */
const whole = z
  .boolean()
  .default(false)
  .describe("execute all commands, even if their replies do not all fit into the answer");

/** Keys that get a version first, even if they do not exist. */
const watching = z
  .array(z.string().refine((name) => name === toStoredKey(name), "this key is reserved"))
  .optional()
  .describe('keys that get a version first, even if they do not exist, such as ["a"]');

/**
 * Allows expiry times beyond 2^53 ms. Without it they are rejected, as they were when earlier
 * releases wrote their logs.
 */
const wideTimes = z
  .literal(true)
  .optional()
  .describe("allow expiry times beyond 2^53 milliseconds");

type Answer = { type: "value"; value: string | null; version: number; expires?: number };

const readKey = (store: Store, key: string, now?: number): Answer =>
  readStoredKey(store, toStoredKey(key), now);

const readStoredKey = (store: Store, name: string, now: number | undefined): Answer => {
  const { value, version, expires } = findKey(store, name) ?? { value: null, version: 0 };
  if (expires === undefined) return { type: "value", value, version };
  return Number(expires) <= getTime(store, now)
    ? { type: "value", value: null, version: 0 }
    : { type: "value", value, version, expires: capExpiry(expires) };
};

const beginWrite = (store: Store, now: number | undefined, rewind?: boolean): void => {
  countWrite(store);
  skipVersionsAtFirstWrite(store, now);
  advanceTime(store, now, rewind);
};

const writeKey = (store: Store, key: string, value: string | null, ttl?: number): Answer => {
  const name = toStoredKey(key);
  const expires = ttl === undefined ? undefined : capExpiry(getTime(store) + ttl);
  if (value !== null) setKey(store, name, value, expires);
  else if (!removeKey(store, name)) store.version++;
  const { version } = store;
  return value === null || expires === undefined
    ? { type: "value", value, version }
    : { type: "value", value, version, expires };
};

/** A read may answer with the kit's refusal, although that is none of the declared results. */
const toPage = (keys: string[]): { type: "keys"; keys: string[] } => {
  const why = describeOversizedPage(keys);
  return why === undefined ? { type: "keys", keys } : (createRefusal({}, why) as never);
};

const readChanges = (store: Store, prefix: string, after: Cursor) => {
  const history = getHistory(store);
  if (isBefore(after, history.start) || isFromOtherRestore(store, after)) {
    const [version, expiries] = history.start;
    return { type: "compacted", oldest: version + (expiries === 0 ? 1 : 2) } as const;
  }
  const end = getCursor(store);
  const { changes, next = isBefore(after, end) ? end : after } = history.read(after, prefix);
  return { type: "changes", changes, cursor: next } as const;
};

/**
 * A key-value store with versions, expiry and compare-and-set. Pass it to a replicated log, as in
 * `raft(keyValue)`.
 */
export const keyValue = replicated({
  name: "key-value",
  commands: {
    get: { key, now },
    put: { key, value, ttl, now, rewind },
    delete: { key, now, rewind },
    /** Changes the value only if it equals `expected`. Null means no value. */
    cas: {
      key,
      expected: value
        .nullable()
        .describe("the value that the key must have; omit it if the key must not exist"),
      value: value.nullable().describe("the new value; omit it to delete the key"),
      ttl,
      now,
      rewind,
    },
    /**
     * Lists the keys with `prefix` that come after `after`, in order. Its method returns all those
     * of one moment, unless it is given `most`. The result then has `more`, which says whether
     * others follow.
     */
    list: {
      prefix: z.string().default("").describe("only keys with this prefix"),
      after: z.string().default("").describe("start after this key"),
      most: pageLimit(natural.max(1_000).default(100), KEYS_OF_ONE_MOMENT),
      now,
    },
    /** Executes Redis commands atomically, if the `watched` keys still have the given versions. */
    run: {
      calls,
      whole,
      watched: z
        .array(z.tuple([z.string(), version]))
        .default([])
        .describe('execute nothing unless these keys have these versions, such as [["a",7]]'),
      watching,
      wideTimes,
      now,
      rewind,
    },
    /** Like `run`, for commands that only read. */
    read: { calls, whole, now },
    /** Returns the changes after `cursor`. Its method is an async iterator over all changes. */
    watch: {
      prefix: z.string().default(""),
      cursor: feedCursor(cursor.optional(), openWatch),
      now,
    },
  },
  results: {
    value: { value: z.string().nullable(), version, expires: natural.optional() },
    /** A `cas` changed nothing, because the key has this value. */
    different: { value: z.string().nullable(), version, expires: natural.optional() },
    keys: withMore({ keys: z.array(z.string()) }),
    /**
     * Replies in order. If there are fewer than commands, the rest were not executed, because the
     * answer would be too long.
     */
    replies: { replies: z.array(reply) },
    /** A watched key has changed, so nothing was executed. */
    changed: {},
    /**
     * A key has just expired. A `run` must log that first, so that all nodes agree that it is gone.
     */
    expired: {},
    /** Changes in order, and the cursor from which to continue. */
    changes: { changes: z.array(change), cursor },
    /** The node no longer has the changes after the cursor, but those from version `oldest` on. */
    compacted: { oldest: version },
  },
  reads: ["get", "list", "read", "watch"],
  initial: emptyStore,
  chunks: storeChunks,
  afterRestore: markRestored,
  admit: (store, command, context) =>
    command.type === "put" ||
    command.type === "delete" ||
    command.type === "cas" ||
    command.type === "run"
      ? admitWrite(store, command, context)
      : command,
  shouldWait: (store, command) => command.type === "watch" && shouldWatchWait(store, command),
  apply: {
    get: (store, { key, now }) => readKey(store, key, now),
    put: (store, { key, value, ttl, now, rewind }) => {
      beginWrite(store, now, rewind);
      return writeKey(store, key, value, ttl);
    },
    delete: (store, { key, now, rewind }) => {
      beginWrite(store, now, rewind);
      return writeKey(store, key, null);
    },
    cas: (store, { key, expected, value, ttl, now, rewind }) => {
      beginWrite(store, now, rewind);
      const before = readKey(store, key);
      return before.value === expected
        ? writeKey(store, key, value, ttl)
        : { ...before, type: "different" };
    },
    list: (store, { prefix, after, most, now }) => {
      const isListed = (key: string, name = key) =>
        key > after && key.startsWith(prefix) && readStoredKey(store, name, now).value !== null;
      const keys: string[] = [];
      for (const [name] of getKeys(store).byName(after > prefix ? after : prefix)) {
        if (keys.length === most || !name.startsWith(prefix)) break;
        if (fromStoredKey(name) !== RESERVED && isListed(name)) keys.push(name);
      }
      // The reserved key is stored under another name, and so is out of order. `run` stores a name as it is given.
      const hasReserved = isListed(RESERVED, toStoredKey(RESERVED)) || isListed(RESERVED);
      return toPage(hasReserved ? [...keys, RESERVED].sort().slice(0, most) : keys);
    },
    run: (store, { calls, whole, watched, watching = [], wideTimes, now, rewind }) => {
      beginWrite(store, now, rewind);
      for (const name of watching) watchKey(store, name);
      if (watched.some(([name, version]) => getVersion(store, name) !== version))
        return { type: "changed" };
      const parseTime = wideTimes ? parseWideTime : parseNarrowTime;
      return {
        type: "replies",
        replies: executeCommands(store, calls, getTime(store), { isWhole: whole, parseTime }),
      };
    },
    read: (store, { calls, whole, now }) => {
      const time = getTime(store, now);
      if (hasExpired(store, time, collectKeys(calls))) return { type: "expired" };
      return {
        type: "replies",
        replies: executeCommands(store, calls, time, { isWhole: whole, isRead: true }),
      };
    },
    watch: (store, { prefix, cursor, now }) => {
      const result = readChanges(store, prefix, cursor ?? getCursor(store));
      const isIdle = cursor !== undefined && !isBefore(cursor, getCursor(store));
      return isIdle && hasExpired(store, getTime(store, now)) ? { type: "expired" } : result;
    },
  },
});

trustBuiltInReads(keyValue);
addWatchSupport(keyValue, watchSupport);
