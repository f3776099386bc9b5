// Calls that read and write values.
import { ALL, type Calls, ONE, PAIRS, type Run } from "./call.ts";
import { parseWideTime } from "./expiry-time.ts";
import { integerOf, LEAST, replyOf, sumOf } from "./integers.ts";
import { CallError, OK, type Reply, syntaxError } from "./reply.ts";
import { type SetOptions, setOptionsOf } from "./set-options.ts";
import { find, remove, type Store, write } from "./store.ts";
import { bytesOf, lengthOf, textOf } from "./texts.ts";

/** Bytes that a value may have. */
export const LONGEST = 512 * 1024;
export const tooLong = `ERR string exceeds maximum allowed size (${LONGEST} bytes)`;

const valueOf = (store: Store, key: string): string | null => find(store, key)?.value ?? null;

/** The sum is written in place of the value, and keeps its time. */
const add = (store: Store, key: string, by: bigint): Reply => {
  const held = find(store, key);
  const sum = sumOf(integerOf(held?.value ?? "0"), by);
  write(store, key, String(sum), held?.expires);
  return replyOf(sum);
};

const writeAll = (store: Store, pairs: readonly string[]): void => {
  for (let at = 0; at < pairs.length; at += 2) write(store, pairs[at], pairs[at + 1]);
};

const requirePairs = (args: readonly string[], command: string): void => {
  if (args.length % 2 !== 0)
    throw new CallError(`ERR wrong number of arguments for '${command}' command`);
};

const setFor =
  (unit: 1 | 1000, command: string): Run =>
  (store, args, now, parseTime = parseWideTime) => {
    const [key, time, value] = args;
    const expires = parseTime(time, unit, now, command);
    if (Number(expires) <= now)
      throw new CallError(`ERR invalid expire time in '${command}' command`);
    write(store, key, value, expires);
    return OK;
  };

const holds = ({ only, expected }: SetOptions, old: string | null): boolean => {
  if (only === "IFEQ") return old === expected;
  return only === undefined || (only === "XX") === (old !== null);
};

const part = (value: string, from: string, to: string): string => {
  const bytes = bytesOf(value);
  const [first, last] = [from, to].map((text) => Number(integerOf(text)));
  if (first < 0 && last < 0 && first > last) return "";
  const [start, end] = [first, last].map((at) => (at < 0 ? Math.max(0, bytes.length + at) : at));
  return textOf(bytes.subarray(start, end + 1));
};

export const values: Calls = {
  GET: { arity: 2, isRead: true, keys: ONE, run: (store, [key]) => valueOf(store, key) },
  MGET: {
    arity: -2,
    isRead: true,
    keys: ALL,
    run: (store, keys) => keys.map((key) => valueOf(store, key)),
  },
  STRLEN: {
    arity: 2,
    isRead: true,
    keys: ONE,
    run: (store, [key]) => lengthOf(valueOf(store, key) ?? ""),
  },
  GETRANGE: {
    ...{ arity: 4, isRead: true, keys: ONE },
    run: (store, [key, from, to]) => part(valueOf(store, key) ?? "", from, to),
  },

  SET: {
    ...{ arity: -3, keys: ONE },
    run: (store, [key, value, ...rest], now, parseTime) => {
      const { isGet, keepsTime, expires, ...condition } = setOptionsOf(rest, now, "set", parseTime);
      const before = find(store, key);
      const old = before?.value ?? null;
      if (!holds(condition, old)) return isGet ? old : null;
      const until = keepsTime ? before?.expires : expires;
      if (until !== undefined && Number(until) <= now) remove(store, key);
      else write(store, key, value, until);
      return isGet ? old : OK;
    },
  },
  SETNX: {
    ...{ arity: 3, keys: ONE },
    run: (store, [key, value]) => {
      if (find(store, key) !== undefined) return 0;
      write(store, key, value);
      return 1;
    },
  },
  SETEX: { arity: 4, keys: ONE, run: setFor(1000, "setex") },
  PSETEX: { arity: 4, keys: ONE, run: setFor(1, "psetex") },
  GETSET: {
    ...{ arity: 3, keys: ONE },
    run: (store, [key, value]) => {
      const old = valueOf(store, key);
      write(store, key, value);
      return old;
    },
  },
  GETDEL: {
    ...{ arity: 2, keys: ONE },
    run: (store, [key]) => {
      const old = valueOf(store, key);
      remove(store, key);
      return old;
    },
  },
  GETEX: {
    ...{ arity: -2, keys: ONE },
    run: (store, [key, ...rest], now, parseTime) => {
      const { only, isGet, keepsTime, isPersistent, expires } = setOptionsOf(
        rest,
        now,
        "getex",
        parseTime,
      );
      if (only !== undefined || isGet || keepsTime) throw syntaxError();
      const held = find(store, key);
      if (held === undefined) return null;
      if (expires !== undefined && Number(expires) <= now) remove(store, key);
      else if (expires !== undefined || (isPersistent && held.expires !== undefined))
        write(store, key, held.value, expires);
      return held.value;
    },
  },
  APPEND: {
    ...{ arity: 3, keys: ONE },
    run: (store, [key, more]) => {
      const held = find(store, key);
      const bytes = Buffer.concat([held?.value ?? "", more].map(bytesOf));
      if (bytes.length > LONGEST) throw new CallError(tooLong);
      write(store, key, textOf(bytes), held?.expires);
      return bytes.length;
    },
  },
  SETRANGE: {
    ...{ arity: 4, keys: ONE },
    run: (store, [key, from, text]) => {
      const start = Number(integerOf(from));
      if (start < 0) throw new CallError("ERR offset is out of range");
      const held = find(store, key);
      const [old, part] = [held?.value ?? "", text].map(bytesOf);
      if (part.length === 0) return old.length;
      if (start + part.length > LONGEST) throw new CallError(tooLong);
      const bytes = Buffer.alloc(Math.max(old.length, start + part.length));
      old.copy(bytes);
      part.copy(bytes, start);
      write(store, key, textOf(bytes), held?.expires);
      return bytes.length;
    },
  },
  MSET: {
    ...{ arity: -3, keys: PAIRS },
    run: (store, args) => {
      requirePairs(args, "mset");
      writeAll(store, args);
      return OK;
    },
  },
  MSETNX: {
    ...{ arity: -3, keys: PAIRS },
    run: (store, args) => {
      requirePairs(args, "msetnx");
      if (args.some((key, at) => at % 2 === 0 && find(store, key) !== undefined)) return 0;
      writeAll(store, args);
      return 1;
    },
  },

  INCR: { arity: 2, keys: ONE, run: (store, [key]) => add(store, key, 1n) },
  DECR: { arity: 2, keys: ONE, run: (store, [key]) => add(store, key, -1n) },
  INCRBY: { arity: 3, keys: ONE, run: (store, [key, by]) => add(store, key, integerOf(by)) },
  DECRBY: {
    ...{ arity: 3, keys: ONE },
    run: (store, [key, by]) => {
      const decrement = integerOf(by);
      if (decrement === LEAST) throw new CallError("ERR decrement would overflow");
      return add(store, key, -decrement);
    },
  },
};
