// Calls about the time that keys have left.
import { type CommandHandler, ONE_KEY, type StoreCommands } from "./command.ts";
import { parseWideTime, toIntegerReply } from "./integers.ts";
import { CallError } from "./reply.ts";
import { findKey, removeKey, setKey } from "./store.ts";

/** A key that stays is as if it expired at the end of time. */
const NEVER = 2n ** 63n;

const conditions: Readonly<Record<string, (before: bigint, after: bigint) => boolean>> = {
  NX: (before) => before === NEVER,
  XX: (before) => before !== NEVER,
  GT: (before, after) => after > before,
  LT: (before, after) => after < before,
};

const validateConditions = (words: readonly string[]): void => {
  const unknown = words.find((word) => !Object.hasOwn(conditions, word));
  if (unknown !== undefined) throw new CallError(`ERR Unsupported option ${unknown}`);
  if (words.includes("NX") && words.some((word) => word !== "NX"))
    throw new CallError("ERR NX and XX, GT or LT options at the same time are not compatible");
  if (words.includes("GT") && words.includes("LT"))
    throw new CallError("ERR GT and LT options at the same time are not compatible");
};

const createExpireHandler =
  (command: string, unit: 1 | 1000, since: "now" | "1970"): CommandHandler =>
  (store, [key, time, ...options], now, parseTime = parseWideTime) => {
    const words = options.map((word) => word.toUpperCase());
    validateConditions(words);
    const expires = parseTime(time, unit, since === "now" ? now : 0, command);
    const held = findKey(store, key);
    if (
      held === undefined ||
      !words.every((word) => conditions[word](BigInt(held.expires ?? NEVER), BigInt(expires)))
    )
      return 0;
    if (Number(expires) <= now) removeKey(store, key);
    else setKey(store, key, held.value, expires);
    return 1;
  };

/** -2 without such a key, -1 for one that stays. */
const createTtlHandler =
  (unit: 1 | 1000, since: "now" | "1970"): CommandHandler =>
  (store, [key], now) => {
    const held = findKey(store, key);
    if (held === undefined) return -2;
    if (held.expires === undefined) return -1;
    const timeMs = BigInt(held.expires) - BigInt(since === "now" ? now : 0);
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
    ...{ arity: 2, keys: ONE_KEY },
    run: (store, [key]) => {
      const held = findKey(store, key);
      if (held?.expires === undefined) return 0;
      setKey(store, key, held.value);
      return 1;
    },
  },
};
