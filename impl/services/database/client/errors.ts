import { RequestFailed } from "../../../runtime/tcp/request-failed.ts";

/** Why a transaction was aborted and is tried again. */
export type Reason =
  /** It waited in a circle with others, and was the youngest of them. */
  | "deadlock"
  /** With snapshots: another transaction has written the same keys since this one began. */
  | "conflict"
  /** A range of keys was on its way to another shard. */
  | "moved"
  /** It was silent for so long that others believed its client to be gone. */
  | "abandoned"
  /** Its snapshot was too old. */
  | "old";

/** The transaction is aborted; nothing of it stays. */
export class Again extends Error {
  override readonly name = "Again";
  readonly reason: Reason;

  constructor(reason: Reason) {
    super(`the transaction is aborted (${reason}), and tried again once its function has ended`);
    this.reason = reason;
  }
}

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
