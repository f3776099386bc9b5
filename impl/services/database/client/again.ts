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
