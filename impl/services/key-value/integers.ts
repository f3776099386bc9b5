// Integers of 64 bits, as Redis reads and writes them.
import { CallError, type Reply } from "./reply.ts";

export const MIN_INT64: bigint = -(2n ** 63n);
const MAX_INT64 = 2n ** 63n - 1n;

/** Nothing for a text that is written in any other way, for example with a leading zero. */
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

/** The unit is 1000 for seconds, and 1 for milliseconds. */
export const parseSafeTime = (
  text: string,
  unit: 1 | 1000,
  since: number,
  command: string,
): number => {
  const time = Number(parseInteger(text)) * unit + since;
  if (Number.isSafeInteger(time)) return time;
  throw new CallError(`ERR invalid expire time in '${command}' command`);
};
