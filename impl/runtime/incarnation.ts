// Which life of a node's disk it is: 32 hexadecimal digits. One that takes the place of a lost disk on purpose says so, and when that
// was: so peers know which of two is the later, and an earlier one that turns up again is refused.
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
  const drawn = randomBytes(16).toString("hex");
  return drawn.startsWith(REPLACEMENT_PREFIX) ? createIncarnation(replaces) : drawn;
};

/** When the disk took the place of another, in milliseconds since 1970; nothing for a node's first disk. */
export const replacementTime = (incarnation: string): number | undefined =>
  /^f{8}[0-9a-f]{24}$/.test(incarnation)
    ? Number.parseInt(
        incarnation.slice(REPLACEMENT_PREFIX.length, REPLACEMENT_PREFIX.length + TIME_DIGITS),
        16,
      )
    : undefined;

/** Whether the one was made to take the place of the other. */
export const supersedes = (one: string, other: string): boolean => {
  const at = replacementTime(one);
  return at !== undefined && at > (replacementTime(other) ?? 0);
};
