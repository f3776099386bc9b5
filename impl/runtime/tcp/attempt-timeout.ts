import type { Limits } from "./limits.ts";

/** What Node gives each address of a name before it tries the next one. */
const LEAST = 250;

/**
 * How long one address of a name that has several may take to be reached, in milliseconds: longer after each failure, so that a slow
 * peer is reached in the end, and at most half of the time for a hello, so that the next address gets its turn.
 */
export const attemptTimeout = (
  failures: number,
  { beatMs, helloBeats }: Pick<Limits, "beatMs" | "helloBeats">,
): number =>
  Math.max(LEAST, Math.min(LEAST * 2 ** Math.min(failures, 10), (beatMs * helloBeats) / 2));
