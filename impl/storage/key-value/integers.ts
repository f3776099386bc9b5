// Parses 64-bit integers and expiry times by Redis's rules. An expiry time is any 64-bit number of
// milliseconds since 1970.
import { CallError, type Reply } from "./reply.ts";

export const MIN_INT64: bigint = -(2n ** 63n);
const MAX_INT64 = 2n ** 63n - 1n;

/**
 * Returns undefined unless the text is in canonical form. A leading zero is invalid, for example.
 */
const tryParseInteger = (text: string): bigint | undefined => {
  if (!/^(0|-?[1-9]\d{0,18})$/.test(text)) return undefined;
  const value = BigInt(text);
  return value >= MIN_INT64 && value <= MAX_INT64 ? value : undefined;
};

export const parseInteger = (text: string): bigint => {
  const value = tryParseInteger(text);
  if (value === undefined) throw new CallError("ERR value is not an integer or out of range");
  return value;
};

export const addIntegers = (left: bigint, right: bigint): bigint => {
  const sum = left + right;
  if (sum < MIN_INT64 || sum > MAX_INT64)
    throw new CallError("ERR increment or decrement would overflow");
  return sum;
};

export const toIntegerReply = (value: bigint): Reply => {
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : { integer: String(value) };
};

/**
 * Parses a time that must fit into a number. `unit` is 1000 for seconds, and 1 for milliseconds.
 */
export const parseSafeTime = (
  text: string,
  unit: 1 | 1000,
  sinceMs: number,
  command: string,
): number => {
  const time = Number(parseInteger(text)) * unit + sinceMs;
  if (Number.isSafeInteger(time)) return time;
  throw new CallError(`ERR invalid expire time in '${command}' command`);
};

/**
 * A number, or its decimal digits if a number cannot hold it exactly. No clock reaches such a time.
 */
export type ExpiryTime = number | string;

/** Reads a time that counts from `sinceMs`, in seconds (unit 1000) or milliseconds (unit 1). */
export type TimeParser = (
  text: string,
  unit: 1 | 1000,
  sinceMs: number,
  command: string,
) => ExpiryTime;

/**
 * Rejects times beyond 2^53 ms. It applies to log entries without `wideTimes`: earlier releases
 * rejected such times, and a command that a client saw fail must fail again when the log is
 * replayed.
 */
export const parseNarrowTime: TimeParser = parseSafeTime;

export const parseWideTime: TimeParser = (text, unit, sinceMs, command) => {
  const offsetMs = parseInteger(text) * BigInt(unit);
  const time = offsetMs + BigInt(sinceMs);
  if ([offsetMs, time].some((value) => BigInt.asIntN(64, value) !== value))
    throw new CallError(`ERR invalid expire time in '${command}' command`);
  return Number.isSafeInteger(Number(time)) ? Number(time) : String(time);
};

/** Below this, a time stays under 2^53 ms even if it is in seconds and counts from now. */
const MIN_WIDE_TIME = 9e12;

/** Whether a command may have a time that only `parseWideTime` accepts. */
export const hasWideTime = (argv: readonly string[]): boolean =>
  argv.some(
    (argument, index) =>
      argument.length >= 13 &&
      index >= 2 &&
      Math.abs(Number(argument)) >= MIN_WIDE_TIME &&
      (/^[EP]X(AT)?$/i.test(argv[index - 1]) ||
        (index === 2 && /^P?(SETEX|EXPIRE|EXPIREAT)$/i.test(argv[0]))),
  );
