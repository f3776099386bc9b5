import { RequestFailed } from "../../../runtime/tcp/request-failed.ts";

const OUTCOME_TEXT = {
  aborted: "nothing of the transaction was done",
  unknown: "whether the transaction has committed is unknown",
} as const;

/** A transaction did not commit: `aborted`. `unknown`: it may have, but no node answered in time. */
export class TransactionFailed extends Error {
  override readonly name = "TransactionFailed";
  readonly outcome: keyof typeof OUTCOME_TEXT;

  constructor(outcome: keyof typeof OUTCOME_TEXT, why: string) {
    super(`${why}: ${OUTCOME_TEXT[outcome]}`);
    this.outcome = outcome;
  }
}

/** A request that had no answer, as a failure of its transaction. `decides`: once it is done, the transaction has committed. */
export const toTransactionFailure = (error: unknown, decides = false): unknown => {
  if (!(error instanceof RequestFailed)) return error;
  return new TransactionFailed(
    decides && error.outcome === "unknown" ? "unknown" : "aborted",
    error.message.replace(/: [^:]*$/, ""),
  );
};
