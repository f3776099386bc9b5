// Calls that read and write values.

import { bytesToText, countBytes, textToBytes } from "./binary-text.ts";
import {
  ALL_KEYS,
  type CommandHandler,
  KEY_VALUE_PAIRS,
  ONE_KEY,
  type StoreCommands,
} from "./command.ts";
import {
  addIntegers,
  type ExpiryTime,
  MIN_INT64,
  parseInteger,
  parseWideTime,
  type TimeParser,
  toIntegerReply,
} from "./integers.ts";
import { CallError, OK, type Reply, syntaxError } from "./reply.ts";
import { findKey, removeKey, type Store, setKey } from "./store.ts";

// What may follow the value of a SET, or the key of a GETEX.

export interface SetOptions {
  /** NX: only a new key; XX: only one that exists; IFEQ: only one that has this value. */
  readonly only?: "NX" | "XX" | "IFEQ";
  readonly expected?: string;
  readonly isGet?: true;
  readonly keepsTime?: true;
  readonly isPersistent?: true;
  readonly expires?: ExpiryTime;
}

/** Whether the time is given in seconds, and since when it counts. */
const TIME_OPTIONS = {
  EX: [1000, "now"],
  PX: [1, "now"],
  EXAT: [1000, "1970"],
  PXAT: [1, "1970"],
} as const;

const isTimeOption = (word: string): word is keyof typeof TIME_OPTIONS =>
  Object.hasOwn(TIME_OPTIONS, word);

export const parseSetOptions = (
  words: readonly string[],
  now: number,
  command: string,
  parseTime: TimeParser = parseWideTime,
): SetOptions => {
  let options: SetOptions = {};
  /** Only one kind of word may say something about the time. The last one counts. */
  let timing: string | undefined;
  let given = "";
  const more = (some: SetOptions): void => {
    options = { ...options, ...some };
  };
  for (let at = 0; at < words.length; at++) {
    const word = words[at].toUpperCase();
    const isTiming =
      word === "KEEPTTL" || (word === "PERSIST" && command === "getex") || isTimeOption(word);
    if (isTiming && (timing ?? word) !== word) throw syntaxError();
    if (isTiming) timing = word;
    if (isTimeOption(word) && at + 1 < words.length) given = words[++at];
    else if (isTiming && !isTimeOption(word))
      more(word === "KEEPTTL" ? { keepsTime: true } : { isPersistent: true });
    else if (word === "GET") more({ isGet: true });
    else if (word === "IFEQ" && options.only === undefined && at + 1 < words.length)
      more({ only: word, expected: words[++at] });
    else if ((word === "NX" || word === "XX") && (options.only ?? word) === word)
      more({ only: word });
    else throw syntaxError();
  }
  if (timing === undefined || !isTimeOption(timing)) return options;
  const [unit, since] = TIME_OPTIONS[timing];
  const expires = parseTime(given, unit, since === "now" ? now : 0, command);
  if (Number(given) <= 0) throw new CallError(`ERR invalid expire time in '${command}' command`);
  return { ...options, expires };
};

/** Bytes that a value may have. */
export const MAX_VALUE_BYTES = 512 * 1024;
export const VALUE_TOO_LONG = `ERR string exceeds maximum allowed size (${MAX_VALUE_BYTES} bytes)`;

const getValue = (store: Store, key: string): string | null => findKey(store, key)?.value ?? null;

/** The sum is written in place of the value, and keeps its time. */
const incrementBy = (store: Store, key: string, by: bigint): Reply => {
  const held = findKey(store, key);
  const sum = addIntegers(parseInteger(held?.value ?? "0"), by);
  setKey(store, key, String(sum), held?.expires);
  return toIntegerReply(sum);
};

const writeAll = (store: Store, pairs: readonly string[]): void => {
  for (let at = 0; at < pairs.length; at += 2) setKey(store, pairs[at], pairs[at + 1]);
};

const assertPairs = (args: readonly string[], command: string): void => {
  if (args.length % 2 !== 0)
    throw new CallError(`ERR wrong number of arguments for '${command}' command`);
};

const createSetExHandler =
  (unit: 1 | 1000, command: string): CommandHandler =>
  (store, args, now, parseTime = parseWideTime) => {
    const [key, time, value] = args;
    const expires = parseTime(time, unit, now, command);
    if (Number(expires) <= now)
      throw new CallError(`ERR invalid expire time in '${command}' command`);
    setKey(store, key, value, expires);
    return OK;
  };

const isConditionMet = ({ only, expected }: SetOptions, old: string | null): boolean => {
  if (only === "IFEQ") return old === expected;
  return only === undefined || (only === "XX") === (old !== null);
};

const getRange = (value: string, from: string, to: string): string => {
  const bytes = textToBytes(value);
  const [first, last] = [from, to].map((text) => Number(parseInteger(text)));
  if (first < 0 && last < 0 && first > last) return "";
  const [start, end] = [first, last].map((at) => (at < 0 ? Math.max(0, bytes.length + at) : at));
  return bytesToText(bytes.subarray(start, end + 1));
};

export const stringCommands: StoreCommands = {
  GET: { arity: 2, isRead: true, keys: ONE_KEY, run: (store, [key]) => getValue(store, key) },
  MGET: {
    arity: -2,
    isRead: true,
    keys: ALL_KEYS,
    run: (store, keys) => keys.map((key) => getValue(store, key)),
  },
  STRLEN: {
    arity: 2,
    isRead: true,
    keys: ONE_KEY,
    run: (store, [key]) => countBytes(getValue(store, key) ?? ""),
  },
  GETRANGE: {
    ...{ arity: 4, isRead: true, keys: ONE_KEY },
    run: (store, [key, from, to]) => getRange(getValue(store, key) ?? "", from, to),
  },

  SET: {
    ...{ arity: -3, keys: ONE_KEY },
    run: (store, [key, value, ...rest], now, parseTime) => {
      const { isGet, keepsTime, expires, ...condition } = parseSetOptions(
        rest,
        now,
        "set",
        parseTime,
      );
      const before = findKey(store, key);
      const old = before?.value ?? null;
      if (!isConditionMet(condition, old)) return isGet ? old : null;
      const until = keepsTime ? before?.expires : expires;
      if (until !== undefined && Number(until) <= now) removeKey(store, key);
      else setKey(store, key, value, until);
      return isGet ? old : OK;
    },
  },
  SETNX: {
    ...{ arity: 3, keys: ONE_KEY },
    run: (store, [key, value]) => {
      if (findKey(store, key) !== undefined) return 0;
      setKey(store, key, value);
      return 1;
    },
  },
  SETEX: { arity: 4, keys: ONE_KEY, run: createSetExHandler(1000, "setex") },
  PSETEX: { arity: 4, keys: ONE_KEY, run: createSetExHandler(1, "psetex") },
  GETSET: {
    ...{ arity: 3, keys: ONE_KEY },
    run: (store, [key, value]) => {
      const old = getValue(store, key);
      setKey(store, key, value);
      return old;
    },
  },
  GETDEL: {
    ...{ arity: 2, keys: ONE_KEY },
    run: (store, [key]) => {
      const old = getValue(store, key);
      removeKey(store, key);
      return old;
    },
  },
  GETEX: {
    ...{ arity: -2, keys: ONE_KEY },
    run: (store, [key, ...rest], now, parseTime) => {
      const { only, isGet, keepsTime, isPersistent, expires } = parseSetOptions(
        rest,
        now,
        "getex",
        parseTime,
      );
      if (only !== undefined || isGet || keepsTime) throw syntaxError();
      const held = findKey(store, key);
      if (held === undefined) return null;
      if (expires !== undefined && Number(expires) <= now) removeKey(store, key);
      else if (expires !== undefined || (isPersistent && held.expires !== undefined))
        setKey(store, key, held.value, expires);
      return held.value;
    },
  },
  APPEND: {
    ...{ arity: 3, keys: ONE_KEY },
    run: (store, [key, more]) => {
      const held = findKey(store, key);
      const bytes = Buffer.concat([held?.value ?? "", more].map(textToBytes));
      if (bytes.length > MAX_VALUE_BYTES) throw new CallError(VALUE_TOO_LONG);
      setKey(store, key, bytesToText(bytes), held?.expires);
      return bytes.length;
    },
  },
  SETRANGE: {
    ...{ arity: 4, keys: ONE_KEY },
    run: (store, [key, from, text]) => {
      const start = Number(parseInteger(from));
      if (start < 0) throw new CallError("ERR offset is out of range");
      const held = findKey(store, key);
      const [old, part] = [held?.value ?? "", text].map(textToBytes);
      if (part.length === 0) return old.length;
      if (start + part.length > MAX_VALUE_BYTES) throw new CallError(VALUE_TOO_LONG);
      const bytes = Buffer.alloc(Math.max(old.length, start + part.length));
      old.copy(bytes);
      part.copy(bytes, start);
      setKey(store, key, bytesToText(bytes), held?.expires);
      return bytes.length;
    },
  },
  MSET: {
    ...{ arity: -3, keys: KEY_VALUE_PAIRS },
    run: (store, args) => {
      assertPairs(args, "mset");
      writeAll(store, args);
      return OK;
    },
  },
  MSETNX: {
    ...{ arity: -3, keys: KEY_VALUE_PAIRS },
    run: (store, args) => {
      assertPairs(args, "msetnx");
      if (args.some((key, at) => at % 2 === 0 && findKey(store, key) !== undefined)) return 0;
      writeAll(store, args);
      return 1;
    },
  },

  INCR: { arity: 2, keys: ONE_KEY, run: (store, [key]) => incrementBy(store, key, 1n) },
  DECR: { arity: 2, keys: ONE_KEY, run: (store, [key]) => incrementBy(store, key, -1n) },
  INCRBY: {
    arity: 3,
    keys: ONE_KEY,
    run: (store, [key, by]) => incrementBy(store, key, parseInteger(by)),
  },
  DECRBY: {
    ...{ arity: 3, keys: ONE_KEY },
    run: (store, [key, by]) => {
      const decrement = parseInteger(by);
      if (decrement === MIN_INT64) throw new CallError("ERR decrement would overflow");
      return incrementBy(store, key, -decrement);
    },
  },
};
