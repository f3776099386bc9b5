// The refusal of a new client at the limit of sessions, when one node passes it on for another.
import type { Tagged } from "../schema.ts";

/** Peers recognize such a refusal by this text, so it must not change. */
export const REFUSES_NEW_SESSIONS = "it refuses the writes of new ones";

/**
 * Returns the reply for a client, given the primary's result and how often this node sent the
 * request. A primary refuses only the copy that it got, and its successor may accept another. So a
 * refusal stands only if neither this node nor the client has sent two (runtime/refused-copies.ts).
 */
export const qualifyRefusal = (
  result: Tagged & { readonly why?: unknown },
  timesSent: number,
): Tagged => {
  const { type, why } = result;
  if (type !== "refused" || typeof why !== "string" || !why.includes(REFUSES_NEW_SESSIONS))
    return result;
  const unknown = { type: "$no-answer", why, canRetry: false };
  return { ...unknown, ...(timesSent <= 1 && { isOnArrival: true }) };
};
