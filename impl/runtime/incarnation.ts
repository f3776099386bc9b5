// An incarnation identifies one data directory of a node, in 32 hexadecimal digits. It survives
// restarts and changes when the disk is wiped, so peers can detect a node that lost its state.
//
// The incarnation of a deliberate replacement has a special prefix and a timestamp. Peers can then
// tell which of two is newer, and refuse the older one if it comes back.
import { randomBytes } from "node:crypto";

const REPLACEMENT_PREFIX = "ffffffff";
const TIME_DIGITS = 12;

export const createIncarnation = (replaces: boolean, now: number = Date.now()): string => {
  if (replaces)
    return (
      REPLACEMENT_PREFIX +
      now.toString(16).padStart(TIME_DIGITS, "0") +
      randomBytes(6).toString("hex")
    );
  const random = randomBytes(16).toString("hex");
  return random.startsWith(REPLACEMENT_PREFIX) ? createIncarnation(replaces) : random;
};

/** Returns when a replacement was made, in ms since 1970, or undefined for a node's first disk. */
export const replacementTime = (incarnation: string): number | undefined =>
  /^f{8}[0-9a-f]{24}$/.test(incarnation)
    ? Number.parseInt(
        incarnation.slice(REPLACEMENT_PREFIX.length, REPLACEMENT_PREFIX.length + TIME_DIGITS),
        16,
      )
    : undefined;

/** Whether `candidate` is a deliberate replacement that was made after `previous`. */
export const supersedes = (candidate: string, previous: string): boolean => {
  const time = replacementTime(candidate);
  return time !== undefined && time > (replacementTime(previous) ?? 0);
};
