// The time at which a key expires. Redis allows any 64-bit number of milliseconds since 1970.
import { parseInteger, parseSafeTime } from "./integers.ts";
import { CallError } from "./reply.ts";

/** A number, or its decimal digits if a number cannot hold it exactly. No clock reaches such a time. */
export type ExpiryTime = number | string;

/** Reads a time that counts from `sinceMs`, in seconds (unit 1000) or milliseconds (unit 1). */
export type TimeParser = (
  text: string,
  unit: 1 | 1000,
  sinceMs: number,
  command: string,
) => ExpiryTime;

/**
 * Rejects times beyond 2^53 ms. It applies to log entries without `wideTimes`: earlier releases rejected such times, and a
 * command that a client saw fail must fail again when the log is replayed.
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
export const hasWideTime = (words: readonly string[]): boolean =>
  words.some(
    (word, index) =>
      word.length >= 13 &&
      index >= 2 &&
      Math.abs(Number(word)) >= MIN_WIDE_TIME &&
      (/^[EP]X(AT)?$/i.test(words[index - 1]) ||
        (index === 2 && /^P?(SETEX|EXPIRE|EXPIREAT)$/i.test(words[0]))),
  );
