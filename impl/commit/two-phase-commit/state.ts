// The in-memory state of the coordinator and of a participant (a store).

import type { Buckets } from "../../runtime/buckets.ts";
import type { Lsn, NodeId } from "../../runtime/core.ts";
import type { CommitMemory } from "./commit-memory.ts";
import type { CommitConfig } from "./config.ts";
import type {
  InheritedTransaction,
  Outcome,
  ParticipantStatus,
  Redo,
  Report,
  Transfer,
} from "./schema.ts";
import { isBefore, type TransactionId, type TransactionKey } from "./transaction-id.ts";
import type { Decision } from "./variants.ts";

/** The fields that the kit maintains for every node. */
interface KitFields {
  readonly self: NodeId;
  /** The position of the last log record. */
  readonly lsn: Lsn;
  readonly durable: Lsn;
  /** Records up to here are discarded, or may be once the checkpoint after them is durable. */
  readonly discarded: Lsn;
}

/** A transaction that the coordinator has not ended. */
export interface Transaction {
  readonly tx: TransactionId;
  readonly transfer: Transfer;
  /** All stores that take part. */
  readonly stores: readonly NodeId[];
  /** The stores that change something. */
  readonly writers: readonly NodeId[];
  /** The client requests that wait for the outcome. */
  readonly askers: readonly { readonly session: string; readonly seq: number }[];
  /** The number of earlier attempts that failed on a lock. */
  readonly tries: number;
  /** The log position that must be durable before Prepare is sent. */
  readonly asksAfter: Lsn;
  /** Null while the coordinator waits for votes. */
  readonly outcome: Outcome | null;
  /** The log position of the decision, or 0 if it needs no record. */
  readonly decidedAt: Lsn;
  /** The stores that voted yes. */
  readonly yes: readonly NodeId[];
  /** The stores that owe nothing more: they voted no or read-only, or have acknowledged. */
  readonly done: readonly NodeId[];
}

/** The outcome of a finished transfer, kept for clients that retry. */
export interface RememberedOutcome {
  readonly id: string;
  /** A hash of the transfer. Whole transfers could make a checkpoint too large. */
  readonly digest: string;
  readonly outcome: Outcome;
  /** The log position of the outcome. */
  readonly at: Lsn;
}

/** Hashes of the ids of transfers whose outcome is forgotten, bucketed by their first digits. */
export interface ForgottenIds {
  readonly size: number;
  readonly hashes: Readonly<Record<string, string>>;
}

/** A transfer that failed on a lock, and waits to be retried as a new transaction. */
export interface PendingRetry {
  readonly transfer: Transfer;
  readonly askers: Transaction["askers"];
  readonly tries: number;
}

export interface Coordinator {
  readonly role: "coordinator";
  readonly config: CommitConfig;
  /** The durable start number, which is the first part of each transaction id. */
  start: number;
  /** The log position of this run's start number, or null before its first transaction. */
  startedAt: Lsn | null;
  /** The number of transactions begun in this run. */
  begun: number;
  transactions: Record<TransactionKey, Transaction>;
  /** Pending retries, keyed by the attempt that failed. */
  waiting: Record<TransactionKey, PendingRetry>;
  /** Past outcomes by transfer id; see deduplication.ts. `size` counts the young generation. */
  remembered: {
    readonly young: Buckets<RememberedOutcome>;
    readonly size: number;
    readonly old: Buckets<RememberedOutcome>;
    readonly gone: ForgottenIds;
  };
  /** The time at which this coordinator replaced a lost one, if it did. */
  term?: number;
  /** The stores' reports to a replacement coordinator. Present only until all have reported. */
  reports?: Readonly<Record<NodeId, Report>>;
  /** The transactions that the lost coordinator left unfinished. */
  inherited: Record<TransactionKey, InheritedTransaction>;
  /** The log position of the latest decision on an inherited transaction. */
  inheritedAt?: Lsn;
  /** The decisions of operators, kept so that a repeated `resolve` gets the same reply. */
  resolved?: readonly { readonly tx: TransactionId; readonly decision: Decision }[];
  /** The commits that had work for a resource manager. It is missing while it would be empty. */
  commits?: CommitMemory;
}

export interface Account {
  /** The opening balance, kept to recognize a repeated `open`. */
  readonly opened: number;
  readonly balance: number;
  /** The log position of the last change. */
  readonly at: Lsn;
  /** The transaction that holds the account's lock. */
  readonly lock: TransactionKey | null;
}

/** A transaction for which a store has a log record. If it voted no, `redo` is empty. */
export interface ParticipantEntry {
  readonly tx: TransactionId;
  /** The transfer's id. It is kept only while the transaction is prepared. */
  readonly id?: string;
  readonly state: ParticipantStatus;
  /** The new balances of all accounts that the transaction has locked. */
  readonly redo: readonly Redo[];
  readonly writers: readonly NodeId[];
  /** The log position of the latest record. */
  readonly at: Lsn;
}

/** A store's progress in the termination protocol for one transaction. It is volatile. */
export interface TerminationProgress {
  /** The number of inquiries sent, capped at `takesOverAfter`. */
  readonly asked: number;
  /** The stores that have agreed to a takeover, with their status. */
  readonly agreed: readonly { readonly store: NodeId; readonly state: ParticipantStatus }[];
}

/** What a store knows about the past work of its resource manager; see work-history.ts. */
export interface WorkHistory {
  readonly commits: CommitMemory;
  /** Earlier transactions may have names without the id of the log. */
  plainNamesBefore: TransactionId;
}

export interface Participant {
  readonly role: "participant";
  readonly config: CommitConfig;
  accounts: Buckets<Account>;
  /** The number of accounts, which decides how often a checkpoint rewrites them. */
  accountCount?: number;
  transactions: Record<TransactionKey, ParticipantEntry>;
  /** The termination progress of transactions that are in doubt. */
  doubts: Record<TransactionKey, TerminationProgress>;
  /** The low-water mark. Decided transactions before it are forgotten, since none is asked for. */
  low: TransactionId;
  /** Set while a replacement store does not know in which transactions the lost one voted. */
  joining?: number;
  /** The first transaction in which the lost store cannot have voted. */
  since?: TransactionId;
  /** The store ignores coordinators of earlier terms. */
  term?: number;
  /** Only a store with a resource manager has it. */
  work?: WorkHistory;
}

export type Site = Coordinator | Participant;

/** The state together with the kit's fields, as the mappings with a view see it. */
export interface CoordinatorState extends KitFields, Readonly<Coordinator> {}
export interface ParticipantState extends KitFields, Readonly<Participant> {}

// The limits of what a replacement store knows.

export const BEFORE_ALL: TransactionId = Object.freeze({ start: 0, number: 0 });
export const AFTER_ALL: TransactionId = Object.freeze({
  start: Number.MAX_SAFE_INTEGER,
  number: 0,
});

/** Returns the first transaction in which no lost predecessor of this store can have voted. */
export const votesKnownSince = ({ joining, since = BEFORE_ALL }: Participant): TransactionId =>
  joining === undefined ? since : AFTER_ALL;

/**
 * Returns a bound before which the coordinator has ended all transactions. The initial `low` of a
 * replacement store does not prove that, so it is ignored.
 */
export const endedBefore = (store: Participant): TransactionId =>
  isBefore(votesKnownSince(store), store.low) ? store.low : BEFORE_ALL;
