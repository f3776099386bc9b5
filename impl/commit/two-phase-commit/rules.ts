// Every decision that the protocol makes, as a named hook. `commitRules` holds the correct ones.
// Tests replace one at a time to check that the bug is detected. A hook whose name ends in "After"
// returns the log position that must be durable before something may happen.
import type { Lsn, NodeId } from "../../runtime/core.ts";
import type { CommitRecord, Operation, Outcome, ParticipantStatus, Transfer } from "./schema.ts";
import type { ParticipantEntry } from "./state.ts";
import { isBefore, type TransactionId, type TransactionKey } from "./transaction-id.ts";
import type { Decision, PresumptionVariant } from "./variants.ts";

export interface CommitRules {
  // The coordinator.
  /** Whether a request is for a transfer that the coordinator already knows. */
  isSameTransfer(known: Pick<Transfer, "id">, asked: Transfer): boolean;
  /** Returns the start number for this run, given the last one in the log. */
  nextStart(last: number): number;
  /** When Prepare may be sent. */
  asksAfter(at: { readonly started: Lsn; readonly collecting: Lsn | null }): Lsn;
  /** Whether this store's vote has not been counted yet. */
  isNew(from: NodeId, heard: readonly NodeId[]): boolean;
  everyoneVoted(votes: readonly NodeId[], stores: readonly NodeId[]): boolean;
  /** Returns the outcome when a vote times out. */
  silence(missing: NodeId): Outcome;
  /** When the decision may be sent to stores. `forced` is set if the variant logs it first. */
  sentAfter(decidedAt: Lsn, forced: boolean): Lsn;
  /** When the client may be told the outcome. */
  toldAfter(decidedAt: Lsn): Lsn;
  /** Whether all stores that need the decision have acknowledged it. */
  mayEnd(done: readonly NodeId[], concerned: readonly NodeId[]): boolean;
  /** Returns the answer to an inquiry about a known transaction, or null for no answer. */
  answers(outcome: Outcome | null): Decision | null;
  /** Returns the answer to an inquiry about an unknown transaction. */
  presumes(variant: PresumptionVariant): Decision;

  // The participant.
  /** Whether an operation may use an account with this lock. */
  isFree(lock: TransactionKey | null, key: TransactionKey): boolean;
  /** Whether an account may have this balance. */
  isCovered(balance: number): boolean;
  /** Whether the operations change nothing. */
  hasOnlyRead(operations: readonly Operation[]): boolean;
  /** Whether the store has a resource manager that has prepared this work. */
  takesWork(work: string | null): boolean;
  /** Whether accounts stay locked after the vote. */
  keepsLocks(): boolean;
  /** Whether a Prepare is a duplicate. */
  isKnown(entry: ParticipantEntry | undefined): boolean;
  /** Whether the coordinator has already ended the transaction. */
  isStale(tx: TransactionId, low: TransactionId): boolean;
  /** When a vote may be sent. `at` is the position of the prepare or abort record. */
  votesAfter(vote: "yes" | "no", at: Lsn): Lsn;
  /** When a decision may be acknowledged. */
  acknowledgesAfter(at: Lsn): Lsn;
  /** Whether the store still accepts a decision for the transaction. */
  isUndecided(entry: ParticipantEntry): boolean;
  /** Returns the answer to another store's inquiry, or null for no answer. */
  tells(entry: ParticipantEntry): Decision | null;
  /** Whether a store may abort a transaction that it does not know, when another store asks. */
  mayRefuse(isStale: boolean): boolean;
  /** Whether a store that times out in doubt sends an inquiry, or decides on its own. */
  inDoubtTooLong(): "asks" | Decision;
  /** Whether a store logs an abort before it agrees to the takeover of an unknown transaction. */
  isFenced(): boolean;
  /** When a store may send its Agreement. */
  agreesAfter(at: Lsn): Lsn;
  /** Returns a takeover's decision from the agreements of `others` stores, or null to wait. */
  takesOver(agreed: readonly ParticipantStatus[], others: number): Decision | null;

  // Both roles.
  /** Returns the log records that a restarting node replays. */
  recalled(records: readonly CommitRecord[]): readonly CommitRecord[];
  /** Returns the transactions that a checkpoint keeps. */
  kept<T>(transactions: readonly T[]): readonly T[];
  /** When the records before a checkpoint may be discarded. */
  discardAfter(checkpoint: Lsn): Lsn;
}

export const commitRules: CommitRules = {
  isSameTransfer: (known, asked) => known.id === asked.id,
  nextStart: (last) => last + 1,
  /**
   * The `started` record prevents the reuse of transaction ids. Under presumed commit, the
   * `collecting` record also stands in for the abort record.
   */
  asksAfter: ({ started, collecting }) => collecting ?? started,
  isNew: (from, heard) => !heard.includes(from),
  everyoneVoted: (votes, stores) => votes.length >= stores.length,
  silence: (store) => ({ type: "aborted", reason: "timeout", store }),
  sentAfter: (decidedAt, forced) => (forced ? decidedAt : 0),
  /** A client always waits for the log, because it must get the same outcome if it asks again. */
  toldAfter: (decidedAt) => decidedAt,
  mayEnd: (done, concerned) => concerned.every((store) => done.includes(store)),
  answers: (outcome) =>
    outcome === null ? null : outcome.type === "committed" ? "commit" : "abort",
  presumes: ({ presumes }) => presumes,

  isFree: (lock, key) => lock === null || lock === key,
  isCovered: (balance) => balance >= 0,
  hasOnlyRead: (operations) => operations.every((operation) => "atLeast" in operation),
  takesWork: () => false,
  keepsLocks: () => true,
  isKnown: (entry) => entry !== undefined,
  isStale: isBefore,
  /**
   * A "no" waits for the log too. The work arrives with Prepare, so without the record a restarted
   * store could not tell a refused transaction from a new one, and might vote yes on a duplicate.
   */
  votesAfter: (_, at) => at,
  acknowledgesAfter: (at) => at,
  isUndecided: ({ state }) => state === "prepared",
  tells: ({ state }) => (state === "prepared" ? null : state === "committed" ? "commit" : "abort"),
  /**
   * The asking store has voted yes, so the coordinator either still waits for this store's vote or
   * has aborted. The exception is a stale transaction, which this store may have forgotten.
   */
  mayRefuse: (isStale) => !isStale,
  inDoubtTooLong: () => "asks",
  /** Otherwise the old coordinator could still get this store's vote, and commit. */
  isFenced: () => true,
  agreesAfter: (at) => at,
  /** If all stores are in doubt, the coordinator may have told its client either outcome. */
  takesOver: (agreed, others) => {
    if (agreed.length < others) return null;
    return agreed.includes("committed") ? "commit" : agreed.includes("aborted") ? "abort" : null;
  },

  recalled: (records) => records,
  kept: (transactions) => transactions,
  discardAfter: (checkpoint) => checkpoint,
};
