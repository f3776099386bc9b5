// The Redis commands that read and write string values, such as GET, SET and INCR.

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

/** The options of SET and GETEX. */
export interface SetOptions {
  /** NX: the key must not exist. XX: it must exist. IFEQ: it must have the value `expected`. */
  readonly only?: "NX" | "XX" | "IFEQ";
  readonly expected?: string;
  readonly isGet?: true;
  readonly keepsTime?: true;
  readonly isPersistent?: true;
  readonly expires?: ExpiryTime;
}

/** For each expiry option: its unit in milliseconds, and the time that it counts from. */
const TIME_OPTIONS = {
  EX: [1000, "now"],
  PX: [1, "now"],
  EXAT: [1000, "1970"],
  PXAT: [1, "1970"],
} as const;

const isTimeOption = (option: string): option is keyof typeof TIME_OPTIONS =>
  Object.hasOwn(TIME_OPTIONS, option);

export const parseSetOptions = (
  args: readonly string[],
  now: number,
  command: string,
  parseTime: TimeParser = parseWideTime,
): SetOptions => {
  let options: SetOptions = {};
  /** Only one kind of expiry option is allowed. If it is repeated, the last value counts. */
  let expiryOption: string | undefined;
  let timeText = "";
  const more = (added: SetOptions): void => {
    options = { ...options, ...added };
  };
  for (let index = 0; index < args.length; index++) {
    const option = args[index].toUpperCase();
    const isExpiryOption =
      option === "KEEPTTL" || (option === "PERSIST" && command === "getex") || isTimeOption(option);
    if (isExpiryOption && (expiryOption ?? option) !== option) throw syntaxError();
    if (isExpiryOption) expiryOption = option;
    if (isTimeOption(option) && index + 1 < args.length) timeText = args[++index];
    else if (isExpiryOption && !isTimeOption(option))
      more(option === "KEEPTTL" ? { keepsTime: true } : { isPersistent: true });
    else if (option === "GET") more({ isGet: true });
    else if (option === "IFEQ" && options.only === undefined && index + 1 < args.length)
      more({ only: option, expected: args[++index] });
    else if ((option === "NX" || option === "XX") && (options.only ?? option) === option)
      more({ only: option });
    else throw syntaxError();
  }
  if (expiryOption === undefined || !isTimeOption(expiryOption)) return options;
  const [unit, since] = TIME_OPTIONS[expiryOption];
  const expires = parseTime(timeText, unit, since === "now" ? now : 0, command);
  if (Number(timeText) <= 0) throw new CallError(`ERR invalid expire time in '${command}' command`);
  return { ...options, expires };
};

export const MAX_VALUE_BYTES = 512 * 1024;
export const VALUE_TOO_LONG = `ERR string exceeds maximum allowed size (${MAX_VALUE_BYTES} bytes)`;

const getValue = (store: Store, key: string): string | null => findKey(store, key)?.value ?? null;

/** Adds to an integer value. The key keeps its expiry time. */
const incrementBy = (store: Store, key: string, by: bigint): Reply => {
  const entry = findKey(store, key);
  const sum = addIntegers(parseInteger(entry?.value ?? "0"), by);
  setKey(store, key, String(sum), entry?.expires);
  return toIntegerReply(sum);
};

const writeAll = (store: Store, pairs: readonly string[]): void => {
  for (let index = 0; index < pairs.length; index += 2)
    setKey(store, pairs[index], pairs[index + 1]);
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
  const [start, end] = [first, last].map((index) =>
    index < 0 ? Math.max(0, bytes.length + index) : index,
  );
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
    arity: 4,
    isRead: true,
    keys: ONE_KEY,
    run: (store, [key, from, to]) => getRange(getValue(store, key) ?? "", from, to),
  },

  SET: {
    arity: -3,
    keys: ONE_KEY,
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
    arity: 3,
    keys: ONE_KEY,
    run: (store, [key, value]) => {
      if (findKey(store, key) !== undefined) return 0;
      setKey(store, key, value);
      return 1;
    },
  },
  SETEX: { arity: 4, keys: ONE_KEY, run: createSetExHandler(1000, "setex") },
  PSETEX: { arity: 4, keys: ONE_KEY, run: createSetExHandler(1, "psetex") },
  GETSET: {
    arity: 3,
    keys: ONE_KEY,
    run: (store, [key, value]) => {
      const old = getValue(store, key);
      setKey(store, key, value);
      return old;
    },
  },
  GETDEL: {
    arity: 2,
    keys: ONE_KEY,
    run: (store, [key]) => {
      const old = getValue(store, key);
      removeKey(store, key);
      return old;
    },
  },
  GETEX: {
    arity: -2,
    keys: ONE_KEY,
    run: (store, [key, ...rest], now, parseTime) => {
      const { only, isGet, keepsTime, isPersistent, expires } = parseSetOptions(
        rest,
        now,
        "getex",
        parseTime,
      );
      if (only !== undefined || isGet || keepsTime) throw syntaxError();
      const entry = findKey(store, key);
      if (entry === undefined) return null;
      if (expires !== undefined && Number(expires) <= now) removeKey(store, key);
      else if (expires !== undefined || (isPersistent && entry.expires !== undefined))
        setKey(store, key, entry.value, expires);
      return entry.value;
    },
  },
  APPEND: {
    arity: 3,
    keys: ONE_KEY,
    run: (store, [key, more]) => {
      const entry = findKey(store, key);
      const bytes = Buffer.concat([entry?.value ?? "", more].map(textToBytes));
      if (bytes.length > MAX_VALUE_BYTES) throw new CallError(VALUE_TOO_LONG);
      setKey(store, key, bytesToText(bytes), entry?.expires);
      return bytes.length;
    },
  },
  SETRANGE: {
    arity: 4,
    keys: ONE_KEY,
    run: (store, [key, from, text]) => {
      const start = Number(parseInteger(from));
      if (start < 0) throw new CallError("ERR offset is out of range");
      const entry = findKey(store, key);
      const [old, part] = [entry?.value ?? "", text].map(textToBytes);
      if (part.length === 0) return old.length;
      if (start + part.length > MAX_VALUE_BYTES) throw new CallError(VALUE_TOO_LONG);
      const bytes = Buffer.alloc(Math.max(old.length, start + part.length));
      old.copy(bytes);
      part.copy(bytes, start);
      setKey(store, key, bytesToText(bytes), entry?.expires);
      return bytes.length;
    },
  },
  MSET: {
    arity: -3,
    keys: KEY_VALUE_PAIRS,
    run: (store, args) => {
      assertPairs(args, "mset");
      writeAll(store, args);
      return OK;
    },
  },
  MSETNX: {
    arity: -3,
    keys: KEY_VALUE_PAIRS,
    run: (store, args) => {
      assertPairs(args, "msetnx");
      if (args.some((key, index) => index % 2 === 0 && findKey(store, key) !== undefined)) return 0;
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
    arity: 3,
    keys: ONE_KEY,
    run: (store, [key, by]) => {
      const decrement = parseInteger(by);
      if (decrement === MIN_INT64) throw new CallError("ERR decrement would overflow");
      return incrementBy(store, key, -decrement);
    },
  },
};
