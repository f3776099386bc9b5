// Makes a service's counter, such as that of fencing tokens, go on rising after a restore.
//
// Suppose that a backup has token 5, and the cluster goes on to token 9 before it is lost. A restored
// cluster must continue above 9, and a second restore of that backup above the tokens of the first.
// The backup knows of neither, so the counter skips to the time: in 2027, token 5 is followed by one
// of about 1,800,000,000,000,000. Each node is restored alone and must get the same state, so the
// restore only sets a flag, and the timestamp of the next write says how far to skip.
//
// Spec: test/impl/kit/restored-numbers.ts.
import { createHash } from "node:crypto";

/** Every skip ends above this number, which no counter reaches by counting. */
export const MIN_SKIPPED_NUMBERS: number = 2 ** 36;
/** A hash adds up to 2^40 more. */
const HASH_DIGITS = 10;
/** This leaves room to count, below the largest integer that a number holds exactly. */
const MAX_SKIPPED_NUMBER = 2 ** 53 - 2 ** 48;

/**
 * Returns the number after which a restored counter goes on. It is above all that any earlier cluster
 * has issued, if those issued fewer than `perMs` in a millisecond and no clock was set back.
 */
export const skipIssuedNumbers = (
  last: number,
  nowMs: number | undefined,
  perMs: number,
): number => {
  const byTime = (nowMs ?? 0) * perMs;
  const isPlausible = byTime > Math.max(last, MIN_SKIPPED_NUMBERS) && byTime < MAX_SKIPPED_NUMBER;
  // A wrong clock cannot order two restores, but it still sets them apart.
  return isPlausible ? byTime : skipByTimestampHash(last, nowMs);
};

export const skipByHash = (last: number, hash: string): number =>
  last + MIN_SKIPPED_NUMBERS + Number.parseInt(hash.slice(0, HASH_DIGITS), 16);

export const skipByTimestampHash = (last: number, nowMs: number | undefined): number =>
  skipByHash(last, createHash("sha256").update(String(nowMs)).digest("hex"));

/**
 * The length of the origin that identifies a restored cluster. Releases up to 0.12.0 wrote 16 digits.
 * Their restores give another state, so their nodes must not join those of this release.
 */
export const ORIGIN_DIGITS = 18;

/** Whether a log replays a restore of such a release, which must give the state that it gave then. */
export const isEarlierRestore = (origin: string): boolean => origin.length < ORIGIN_DIGITS;
