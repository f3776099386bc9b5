// Integers of 64 bits, as Redis reads and writes them.
import { CallError, type Reply } from "./reply.ts";

export const LEAST: bigint = -(2n ** 63n);
const MOST = 2n ** 63n - 1n;

/** Nothing for a text that is written in any other way, for example with a leading zero. */
const integerIn = (text: string): bigint | undefined => {
  if (!/^(0|-?[1-9]\d{0,18})$/.test(text)) return undefined;
  const value = BigInt(text);
  return value >= LEAST && value <= MOST ? value : undefined;
};

export const integerOf = (text: string): bigint => {
  const value = integerIn(text);
  if (value === undefined) throw new CallError("ERR value is not an integer or out of range");
  return value;
};

export const sumOf = (left: bigint, right: bigint): bigint => {
  const sum = left + right;
  if (sum < LEAST || sum > MOST) throw new CallError("ERR increment or decrement would overflow");
  return sum;
};

export const replyOf = (value: bigint): Reply => {
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : { integer: String(value) };
};

/** The unit is 1000 for seconds, and 1 for milliseconds. */
export const timeFrom = (text: string, unit: 1 | 1000, since: number, command: string): number => {
  const time = Number(integerOf(text)) * unit + since;
  if (Number.isSafeInteger(time)) return time;
  throw new CallError(`ERR invalid expire time in '${command}' command`);
};
