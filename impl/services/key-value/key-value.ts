// A key-value store on one machine. `quorate run raft` makes it one on several.
import { clock } from "../../kit/clock.ts";
import { name, natural, text, z } from "../../kit/fields.ts";
import { replicated } from "../../kit/replicated.ts";
import { parseNarrowTime, parseWideTime } from "./expiry-time.ts";
import { inOrder } from "./orders.ts";
import { keysIn, perform } from "./perform.ts";
import { reply } from "./reply.ts";
import {
  advance,
  emptyStore,
  find,
  hasExpired,
  remove,
  type Store,
  timeOf,
  versionOf,
  watch,
  write,
} from "./store.ts";
import { nameOf } from "./texts.ts";
import { LONGEST } from "./values.ts";

const key = name(1_024);
const value = text(LONGEST).describe(`text of up to ${LONGEST} UTF-16 units`);
const version = natural;
const ttl = natural.min(1).optional().describe("milliseconds after which it expires");
const now = clock;

/** Commands of Redis, each a list of its words. Bytes that are no text are written as `key-value/texts.ts` says. */
const calls = z.array(z.array(z.string()).min(1)).min(1);
/** They are one transaction: all are done, even if there is no room for all replies. */
const whole = z.boolean().default(false);

/** Keys that get a version first, even if they do not exist. */
const watching = z
  .array(z.string().refine((name) => name === nameOf(name), "this key is reserved"))
  .optional();

/** Allows expiry times beyond 2^53 ms. Without it they are rejected, as they were when earlier releases wrote their logs. */
const wideTimes = z.literal(true).optional();

type Answer = { type: "value"; value: string | null; version: number; expires?: number };

/** Results hold times as numbers, so a later time is reported as the largest one that a number holds exactly. */
const capExpiry = (timeMs: number): number => Math.min(timeMs, Number.MAX_SAFE_INTEGER);

const current = (store: Store, key: string, now?: number): Answer => {
  const { value, version, expires } = find(store, nameOf(key)) ?? { value: null, version: 0 };
  if (expires === undefined) return { type: "value", value, version };
  return Number(expires) <= timeOf(store, now)
    ? { type: "value", value: null, version: 0 }
    : { type: "value", value, version, expires: capExpiry(Number(expires)) };
};

const change = (store: Store, key: string, value: string | null, ttl?: number): Answer => {
  const name = nameOf(key);
  const expires = ttl === undefined ? undefined : capExpiry(timeOf(store) + ttl);
  if (value !== null) write(store, name, value, expires);
  else if (!remove(store, name)) store.version++;
  const { version } = store;
  return value === null || expires === undefined
    ? { type: "value", value, version }
    : { type: "value", value, version, expires };
};

export const keyValue = replicated({
  name: "key-value",
  commands: {
    get: { key, now },
    put: { key, value, ttl, now },
    delete: { key, now },
    /** Changes the value only if it is `expected`; null stands for no value. */
    cas: { key, expected: value.nullable(), value: value.nullable(), ttl, now },
    /** Keys that begin with `prefix`, in order, after `after`. */
    list: {
      prefix: z.string().default(""),
      after: z.string().default(""),
      most: natural.max(1_000).default(100),
      now,
    },
    /** What Redis does, with nothing in between. `watched` are keys with the versions that they must still have. */
    run: {
      calls,
      whole,
      watched: z.array(z.tuple([z.string(), version])).default([]),
      watching,
      wideTimes,
      now,
    },
    /** The same for calls that only read. */
    read: { calls, whole, now },
  },
  results: {
    value: { value: z.string().nullable(), version, expires: natural.optional() },
    /** Nothing was changed. */
    different: { value: z.string().nullable(), version, expires: natural.optional() },
    keys: { keys: z.array(z.string()) },
    /** To the first calls, or to all. The others were not done, since the answer would be too long. */
    replies: { replies: z.array(reply) },
    /** A watched key has another version, and nothing was done. */
    changed: {},
    /** A key has just expired, which only `run` can say in the log: then all nodes agree that it is gone. */
    expired: {},
  },
  reads: ["get", "list", "read"],
  initial: emptyStore,
  apply: {
    get: (store, { key, now }) => current(store, key, now),
    put: (store, { key, value, ttl, now }) => {
      advance(store, now);
      return change(store, key, value, ttl);
    },
    delete: (store, { key, now }) => {
      advance(store, now);
      return change(store, key, null);
    },
    cas: (store, { key, expected, value, ttl, now }) => {
      advance(store, now);
      const before = current(store, key);
      return before.value === expected
        ? change(store, key, value, ttl)
        : { ...before, type: "different" };
    },
    list: (store, { prefix, after, most, now }) => {
      const keys: string[] = [];
      for (const [name] of inOrder(store.held, "name", after > prefix ? after : prefix)) {
        if (keys.length === most || !name.startsWith(prefix)) break;
        if (name !== after && current(store, name, now).value !== null) keys.push(name);
      }
      return { type: "keys", keys };
    },
    run: (store, { calls, whole, watched, watching = [], wideTimes, now }) => {
      advance(store, now);
      for (const name of watching) watch(store, name);
      if (watched.some(([name, version]) => versionOf(store, name) !== version))
        return { type: "changed" };
      const parseTime = wideTimes ? parseWideTime : parseNarrowTime;
      return {
        type: "replies",
        replies: perform(store, calls, timeOf(store), { isWhole: whole, parseTime }),
      };
    },
    read: (store, { calls, whole, now }) => {
      const time = timeOf(store, now);
      if (hasExpired(store, time, keysIn(calls))) return { type: "expired" };
      return {
        type: "replies",
        replies: perform(store, calls, time, { isWhole: whole, isRead: true }),
      };
    },
  },
});
