// The error with which clients reject a request that got no result.

const OUTCOME_TEXT = {
  unknown: "whether it was done is unknown",
  "not-sent": "it was not sent, so it was not done",
  refused: "it was not done",
} as const;

/** A request was refused, or got no answer. Check `outcome` before retrying it. */
export class RequestFailed extends Error {
  override readonly name = "RequestFailed";
  /** The sequence number of the request within its session, or 0 if that is not known. */
  readonly seq: number;
  /**
   * - `unknown`: the command may have taken effect, or may still do so.
   * - `not-sent`: it did not take effect, because it reached no node or was refused.
   */
  readonly outcome: "unknown" | "not-sent";
  /** Why the request was refused, if it was. It then did not take effect. */
  readonly refusal: string | undefined;

  constructor(seq: number, outcome: keyof typeof OUTCOME_TEXT, why: string, cause?: Error) {
    super(`${why.replace(/\.$/, "")}: ${OUTCOME_TEXT[outcome]}`, cause && { cause });
    this.seq = seq;
    this.outcome = outcome === "refused" ? "not-sent" : outcome;
    this.refusal = outcome === "refused" ? why : undefined;
  }
}

export const ABORTED = "the request was aborted";

/** Describes a timeout, with the reason for which a node last gave up on the request, if any. */
export const describeTimeout = (timeoutMs: number, reason: string | undefined): string =>
  `no answer within ${timeoutMs} ms${reason === undefined ? "" : ` (${reason})`}`;
