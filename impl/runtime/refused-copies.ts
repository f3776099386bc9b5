// Keeps the answer `refused` true: a refused write never runs.
//
// A node may refuse a write on arrival, without the log, as when `admit` finds a queue full. That
// decides only one copy of the request. If the client has resent it, an earlier copy may have run
// at another node, or may still run. Only the client knows how many copies there are, so the node
// says that it turned its copy away, and the client chooses between `refused` and `unknown`.
import { isNoAnswer, type NoAnswer, noAnswer } from "./no-answer.ts";

/** The field of a command that carries its key. A node that does not know it refuses the command. */
export const KEY_FIELD = "$idempotencyKey";

/** A client remembers this many of the latest keys whose outcome was unknown. */
const MAX_UNKNOWN_KEYS = 10_000;

/** Returns what a node sends to its client for a `reply` effect. */
export const toClientReply = <Result>(effect: {
  readonly result: Result;
  readonly isOnArrival?: true;
}): Result | NoAnswer => {
  const { result, isOnArrival } = effect;
  if (!isOnArrival) return result;
  const reply = isNoAnswer(result) ? result : noAnswer((result as { why: string }).why, false);
  return { ...reply, isOnArrival };
};

/** Whether a node has refused one copy of a write, which says nothing about other copies. */
export const isRefusedCopy = (reply: unknown): reply is NoAnswer =>
  isNoAnswer(reply) && reply.isOnArrival === true && !reply.canRetry;

/** Returns the result for a refusal. kit/refusals.ts explains the mark. */
export const toRefusal = ({ why }: NoAnswer): object => ({ type: "refused", why, isFromKit: true });

/** Identifies the writes that share one result, if the command has an idempotency key. */
export const findWriteKey = (command: { readonly type: string }): string | undefined =>
  KEY_FIELD in command ? JSON.stringify([command.type, command[KEY_FIELD]]) : undefined;

/** Decides for one client which refusals its program may rely on. */
export class RefusalFilter {
  readonly #unknownKeys = new Set<string>();

  /** Call this when a request fails with `unknown`. A later call with its key is another copy. */
  recordUnknown(writeKey: string | undefined): void {
    if (writeKey === undefined) return;
    this.#unknownKeys.delete(writeKey);
    this.#unknownKeys.add(writeKey);
    if (this.#unknownKeys.size <= MAX_UNKNOWN_KEYS) return;
    const [oldest] = this.#unknownKeys;
    this.#unknownKeys.delete(oldest);
  }

  /** Turns the refusal of a copy into a result if it was the only copy. Other replies pass. */
  filter(reply: unknown, timesSent: number, writeKey?: string): unknown {
    if (!isRefusedCopy(reply)) return reply;
    const hasEarlierCall = writeKey !== undefined && this.#unknownKeys.has(writeKey);
    if (timesSent === 1 && !hasEarlierCall) return toRefusal(reply);
    const why = `a repeat of the write was refused (${reply.why}), but an earlier attempt may have been accepted`;
    return noAnswer(why, false);
  }
}
