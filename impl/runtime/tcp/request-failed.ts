const OUTCOME_TEXT = {
  unknown: "whether it was done is unknown",
  "not-sent": "it was not sent, so it was not done",
  refused: "it was not done",
} as const;

/**
 * A request has no result. `unknown`: it may have been done, or be done yet. `not-sent`: it was not done, since it reached nobody, or
 * no node can make anything of it.
 */
export class RequestFailed extends Error {
  override readonly name = "RequestFailed";
  readonly seq: number;
  readonly outcome: "unknown" | "not-sent";

  constructor(seq: number, outcome: keyof typeof OUTCOME_TEXT, why: string) {
    super(`${why}: ${OUTCOME_TEXT[outcome]}`);
    this.seq = seq;
    this.outcome = outcome === "refused" ? "not-sent" : outcome;
  }
}
