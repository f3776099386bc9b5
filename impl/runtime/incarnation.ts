// Which life of a node's disk it is: 32 hexadecimal digits. One that takes the place of a lost disk on purpose says so, and when that
// was: so peers know which of two is the later, and an earlier one that turns up again is refused.
import { randomBytes } from "node:crypto";

const REPLACES = "ffffffff";
const TIME = 12;

export const newIncarnation = (replaces: boolean, now: number = Date.now()): string => {
  if (replaces)
    return REPLACES + now.toString(16).padStart(TIME, "0") + randomBytes(6).toString("hex");
  const drawn = randomBytes(16).toString("hex");
  return drawn.startsWith(REPLACES) ? newIncarnation(replaces) : drawn;
};

/** When the disk took the place of another, in milliseconds since 1970; nothing for a node's first disk. */
export const replacedAt = (incarnation: string): number | undefined =>
  /^f{8}[0-9a-f]{24}$/.test(incarnation)
    ? Number.parseInt(incarnation.slice(REPLACES.length, REPLACES.length + TIME), 16)
    : undefined;

/** Whether the one was made to take the place of the other. */
export const takesPlaceOf = (one: string, other: string): boolean => {
  const at = replacedAt(one);
  return at !== undefined && at > (replacedAt(other) ?? 0);
};
