// The refusal of a new client at the limit of sessions, when one node passes it on for another.
import type { Tagged } from "../schema.ts";

/** Peers recognize such a refusal by this text, so it must not change. */
export const REFUSES_NEW_SESSIONS = "it refuses the writes of new ones";

/**
 * Returns the reply for a client, given a primary's result, or undefined if the node must wait.
 * A primary refuses only the copy that it got, and its successor may accept another. So a refusal
 * goes on only once all of this node's copies are refused. The client then counts its own copies
 * (runtime/refused-copies.ts).
 */
export const collectRefusal = (
  pending: { copies?: number },
  result: Tagged & { readonly why?: unknown },
): Tagged | undefined => {
  const { type, why } = result;
  if (type !== "refused" || typeof why !== "string" || !why.includes(REFUSES_NEW_SESSIONS))
    return result;
  if (pending.copies === undefined) return result;
  if (--pending.copies > 0) return undefined;
  return { type: "$no-answer", why, canRetry: false, isOnArrival: true } as Tagged;
};
