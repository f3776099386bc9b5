// The Redis commands that set and read a key's expiry time.
import { type CommandHandler, ONE_KEY, type StoreCommands } from "./command.ts";
import { parseWideTime, toIntegerReply } from "./integers.ts";
import { CallError } from "./reply.ts";
import { findKey, removeKey, setKey } from "./store.ts";

/** A key without an expiry time compares as if it expired after every other. */
const NEVER = 2n ** 63n;

const conditions: Readonly<Record<string, (before: bigint, after: bigint) => boolean>> = {
  NX: (before) => before === NEVER,
  XX: (before) => before !== NEVER,
  GT: (before, after) => after > before,
  LT: (before, after) => after < before,
};

const validateConditions = (flags: readonly string[]): void => {
  const unknown = flags.find((flag) => !Object.hasOwn(conditions, flag));
  if (unknown !== undefined) throw new CallError(`ERR Unsupported option ${unknown}`);
  if (flags.includes("NX") && flags.some((flag) => flag !== "NX"))
    throw new CallError("ERR NX and XX, GT or LT options at the same time are not compatible");
  if (flags.includes("GT") && flags.includes("LT"))
    throw new CallError("ERR GT and LT options at the same time are not compatible");
};

const createExpireHandler =
  (command: string, unit: 1 | 1000, since: "now" | "1970"): CommandHandler =>
  (store, [key, time, ...options], now, parseTime = parseWideTime) => {
    const flags = options.map((flag) => flag.toUpperCase());
    validateConditions(flags);
    const expires = parseTime(time, unit, since === "now" ? now : 0, command);
    const entry = findKey(store, key);
    if (
      entry === undefined ||
      !flags.every((flag) => conditions[flag](BigInt(entry.expires ?? NEVER), BigInt(expires)))
    )
      return 0;
    if (Number(expires) <= now) removeKey(store, key);
    else setKey(store, key, entry.value, expires);
    return 1;
  };

/** As in Redis, the reply is -2 for a missing key, and -1 for a key that does not expire. */
const createTtlHandler =
  (unit: 1 | 1000, since: "now" | "1970"): CommandHandler =>
  (store, [key], now) => {
    const entry = findKey(store, key);
    if (entry === undefined) return -2;
    if (entry.expires === undefined) return -1;
    const timeMs = BigInt(entry.expires) - BigInt(since === "now" ? now : 0);
    return toIntegerReply(unit === 1 ? timeMs : (timeMs + 500n) / 1000n);
  };

export const expiryCommands: StoreCommands = {
  EXPIRE: { arity: -3, keys: ONE_KEY, run: createExpireHandler("expire", 1000, "now") },
  PEXPIRE: { arity: -3, keys: ONE_KEY, run: createExpireHandler("pexpire", 1, "now") },
  EXPIREAT: { arity: -3, keys: ONE_KEY, run: createExpireHandler("expireat", 1000, "1970") },
  PEXPIREAT: { arity: -3, keys: ONE_KEY, run: createExpireHandler("pexpireat", 1, "1970") },
  TTL: { arity: 2, isRead: true, keys: ONE_KEY, run: createTtlHandler(1000, "now") },
  PTTL: { arity: 2, isRead: true, keys: ONE_KEY, run: createTtlHandler(1, "now") },
  EXPIRETIME: { arity: 2, isRead: true, keys: ONE_KEY, run: createTtlHandler(1000, "1970") },
  PEXPIRETIME: { arity: 2, isRead: true, keys: ONE_KEY, run: createTtlHandler(1, "1970") },
  PERSIST: {
    arity: 2,
    keys: ONE_KEY,
    run: (store, [key]) => {
      const entry = findKey(store, key);
      if (entry?.expires === undefined) return 0;
      setKey(store, key, entry.value);
      return 1;
    },
  },
};
