import type { Limits } from "./limits.ts";

/** What Node gives each address of a name before it tries the next one. */
const MIN_ATTEMPT_TIMEOUT_MS = 250;

/**
 * How long one address of a name that has several may take to be reached, in milliseconds: longer after each failure, so that a slow
 * peer is reached in the end, and at most half of the time for a hello, so that the next address gets its turn.
 */
export const attemptTimeoutMs = (
  failures: number,
  { beatMs, helloBeats }: Pick<Limits, "beatMs" | "helloBeats">,
): number =>
  Math.max(
    MIN_ATTEMPT_TIMEOUT_MS,
    Math.min(MIN_ATTEMPT_TIMEOUT_MS * 2 ** Math.min(failures, 10), (beatMs * helloBeats) / 2),
  );
