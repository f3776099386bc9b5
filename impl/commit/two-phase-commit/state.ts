// What the coordinator knows, and what a participant does.

import type { NodeMemory } from "../../kit/node-memory.ts";
import type { Buckets } from "../../runtime/buckets.ts";
import type { Lsn, NodeId } from "../../runtime/core.ts";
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

/** What the kit keeps. */
interface KitFields {
  readonly self: NodeId;
  /** The last record's number. */
  readonly lsn: Lsn;
  readonly durable: Lsn;
  /** Records up to here were discarded, or may be once the checkpoint after them is durable. */
  readonly discarded: Lsn;
}

/** A transaction that the coordinator has not ended. */
export interface Transaction {
  readonly tx: TransactionId;
  readonly transfer: Transfer;
  /** Those that take part in it, and of these the ones to which it makes a difference whether it commits. */
  readonly stores: readonly NodeId[];
  readonly writers: readonly NodeId[];
  /** The clients that wait for what it comes to. */
  readonly askers: readonly { readonly session: string; readonly seq: number }[];
  /** How often it met a lock before, as other transactions. */
  readonly tries: number;
  /** Where the log must be durable before votes are asked for. */
  readonly asksAfter: Lsn;
  /** Null while votes are awaited. */
  readonly outcome: Outcome | null;
  /** Where the log says so; 0 where it needs no record. */
  readonly decidedAt: Lsn;
  /** Who has voted yes. */
  readonly yes: readonly NodeId[];
  /** Of whom nothing more is expected: who has voted no or read-only, or has acknowledged the decision. */
  readonly done: readonly NodeId[];
}

/** What a transfer came to, for a client that asks again. */
export interface RememberedOutcome {
  readonly id: string;
  /** In place of the transfer, which can be as long as a request: many of them would be too long for a checkpoint. */
  readonly digest: string;
  readonly outcome: Outcome;
  /** Where the log says so. */
  readonly at: Lsn;
}

/** Ids of transfers of which nothing else is known any more, as hashes, by how these begin. */
export interface ForgottenIds {
  readonly size: number;
  readonly hashes: Readonly<Record<string, string>>;
}

/** A transfer that has met a lock, and is tried again as another transaction. */
export interface PendingRetry {
  readonly transfer: Transfer;
  readonly askers: Transaction["askers"];
  readonly tries: number;
}

export interface Coordinator {
  readonly role: "coordinator";
  readonly config: CommitConfig;
  /** How often it has begun to number transactions, on its disk. */
  start: number;
  /** Where the log says so of this start; null when it has begun none since it booted. */
  startedAt: Lsn | null;
  /** How many it has begun since. */
  begun: number;
  transactions: Record<TransactionKey, Transaction>;
  /** Those that have met a lock, by the transaction that did. */
  waiting: Record<TransactionKey, PendingRetry>;
  /** By id, in two generations: when the younger is full the older goes, and is known to have been, and no more. */
  remembered: {
    readonly young: Buckets<RememberedOutcome>;
    readonly size: number;
    readonly old: Buckets<RememberedOutcome>;
    readonly gone: ForgottenIds;
  };
  /** When it replaced a lost coordinator, if it did. */
  term?: number;
  /** By store, until all have reported. */
  reports?: Readonly<Record<NodeId, Report>>;
  /** What the lost one left unfinished, and where the log has the latest decision on that. */
  inherited: Record<TransactionKey, InheritedTransaction>;
  inheritedAt?: Lsn;
  /** What operators have decided, for one who asks again. */
  resolved?: readonly { readonly tx: TransactionId; readonly decision: Decision }[];
}

export interface Account {
  /** What it was opened with. */
  readonly opened: number;
  readonly balance: number;
  /** Where the log says so. */
  readonly at: Lsn;
  /** The transaction that holds it. */
  readonly lock: TransactionKey | null;
}

/** A transaction in which a participant has a record. Who has only read, or refuses, has nothing to redo. */
export interface ParticipantEntry {
  readonly tx: TransactionId;
  /** Of the transfer, while it is prepared. */
  readonly id?: string;
  readonly state: ParticipantStatus;
  /** The new balances of all accounts that it holds. */
  readonly redo: readonly Redo[];
  readonly writers: readonly NodeId[];
  /** Where the log says so. */
  readonly at: Lsn;
}

/** What a store in doubt has done to get out of it since it booted. */
export interface TerminationProgress {
  /** How often it has asked; counted no further than its patience goes. */
  readonly asked: number;
  /** Who lets it take over, and where they stand. */
  readonly agreed: readonly { readonly store: NodeId; readonly state: ParticipantStatus }[];
}

export interface Participant {
  readonly role: "participant";
  readonly config: CommitConfig;
  accounts: Buckets<Account>;
  transactions: Record<TransactionKey, ParticipantEntry>;
  /** Of those that it is in doubt of. */
  doubts: Record<TransactionKey, TerminationProgress>;
  /** Nobody asks about transactions before this one any more, and those that are decided are forgotten. */
  low: TransactionId;
  /** It replaces a store that lost its disk, and does not know yet which transactions that one may have voted in. */
  joining?: number;
  /** The first transaction that the lost store cannot have voted in. */
  since?: TransactionId;
  /** It obeys no coordinator of an earlier term. */
  term?: number;
}

export type Site = Coordinator | Participant;

/** With what the kit keeps, as mappings and programs see them. */
export interface CoordinatorState extends KitFields, Readonly<Coordinator> {}
export interface ParticipantState extends KitFields, Readonly<Participant> {}

export const flattenState = ({
  state,
  self,
  lsn,
  durable,
  discarded,
}: NodeMemory<Site>): CoordinatorState | ParticipantState => ({
  ...state,
  self,
  lsn,
  durable,
  discarded,
});

// How far back a store's knowledge goes, if it has replaced a lost one.

export const BEFORE_ALL: TransactionId = Object.freeze({ start: 0, number: 0 });
const AFTER_ALL: TransactionId = Object.freeze({ start: Number.MAX_SAFE_INTEGER, number: 0 });

/** In transactions before this one, the lost store may have voted. */
export const votesKnownSince = ({ joining, since = BEFORE_ALL }: Participant): TransactionId =>
  joining === undefined ? since : AFTER_ALL;

/** The coordinator has ended all transactions before this one. The `low` that a new store begins with does not say so. */
export const endedBefore = (store: Participant): TransactionId =>
  isBefore(votesKnownSince(store), store.low) ? store.low : BEFORE_ALL;
