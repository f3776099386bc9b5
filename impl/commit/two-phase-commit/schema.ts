// Whether what came over the wire is a message, a command or a result at all. What it asks for is judged by the core.

import { distinctNodes, intervalSetting, wholeNumber } from "../../kit/config.ts";
import { natural, z } from "../../kit/fields.ts";
import { createLenientChecks } from "../../kit/lenient-checks.ts";
import type { Frozen, Schema, Union } from "../../kit/schema.ts";
import type { TransactionKey } from "./transaction-id.ts";
import { PRESUMED } from "./variants.ts";

// What the nodes of two-phase commit say, keep, are asked and answer, and how they are set up.

const text = z.string();
const [store, account] = [text, text];
/** Of the smallest coin. */
const amount = natural;
const tx = z.object({ start: natural, number: natural });
/** Nobody will ask about transactions before this one any more. */
const low = tx;
/** The stores to which it makes a difference whether the transaction commits. */
const writers = store.array();
const decision = z.enum(["commit", "abort"]);
/** Where a store stands in a transaction in which it has a record. */
const state = z.enum(["prepared", "committed", "aborted"]);
/** Why a transaction aborts: what a store found, or that it had refused before; or that somebody was not heard in time. */
const reason = z.enum([
  "refused",
  "locked",
  "insufficient funds",
  "unknown account",
  "too much",
  "timeout",
  "restarted",
]);
/** New balances. */
const redo = z.object({ account, balance: amount }).array();
/** What a transaction does to an account, or has a resource manager do; null is what that one has refused. */
const operation = z.union([
  z.object({ account, add: z.int() }),
  z.object({ account, atLeast: z.int() }),
  z.object({ work: text.nullable() }),
]);

const accountRef = z.object({ store, account });
const transferFields = {
  id: text.describe("a transfer that is asked for again with the same id is done once"),
  ...{ from: accountRef, to: accountRef, amount },
  also: accountRef
    .extend({ amount })
    .array()
    .optional()
    .describe("more that is paid out of the same account"),
  /** They are looked at before the money moves, and may hold less by then. */
  provided: accountRef
    .extend({ atLeast: amount })
    .array()
    .optional()
    .describe("accounts that must hold so much"),
};
const work = z
  .object({ store, work: text })
  .array()
  .describe("what stores with a resource manager do besides");
const transfer = z.object({
  type: z.literal("transfer"),
  ...transferFields,
  work: work.optional(),
});
const aborted = { reason, store: store.nullable() };
const outcome = z.union([
  z.object({ type: z.literal("committed") }),
  z.object({ type: z.literal("aborted"), ...aborted }),
]);

/** When the coordinator replaced a lost one. The first coordinator has none. */
const term = natural;
/** For an operator: the transfer's id, if a store knows it, and what a commit would add to each account. */
const operatorDetails = {
  id: text.nullable(),
  changes: accountRef.extend({ add: z.int() }).array(),
};
/** A transaction of a lost coordinator, and the stores that have to hear its outcome. Null is in doubt. */
const inherited = z
  .object({ tx, ...operatorDetails, stores: store.array(), decision: decision.nullable() })
  .array();

const presumed = z.enum(PRESUMED, {
  error: ({ input }) => `${JSON.stringify(input)} is none of ${PRESUMED.join(", ")}`,
});
const milliseconds = z.object({
  /** How long the coordinator waits for votes. */
  votes: intervalSetting(500, 1_000),
  /** After which it tells a decision again to those who have not acknowledged it. */
  again: intervalSetting(200, 400),
  /** After which a transfer that met a lock is tried again; each time twice as long, up to sixteen times. */
  locked: intervalSetting(10, 20),
  /** After which a store that is in doubt asks, and asks again. */
  inDoubt: intervalSetting(300, 600),
});
const limits = z.object({
  /** Of an account's name and of a transfer's id, in UTF-16 units. */
  name: wholeNumber(1).default(256),
  /** How many transactions the coordinator has under way at a time. */
  transactions: wholeNumber(1).default(1_000),
  /** What so many transfers came to is remembered at least: one that is asked for again after more is refused. */
  results: wholeNumber(1).default(10_000),
  /** After so many records the log starts over with what is known. */
  log: wholeNumber(1).default(10_000),
});

export const commitSchema = {
  config: {
    coordinator: text.describe("the node that coordinates; all others are stores"),
    participants: distinctNodes("there must be one store at least"),
    presumed: presumed
      .default("abort")
      .describe(
        "the outcome presumed for a forgotten transaction: nothing, abort or commit; the same for every node",
      ),
    cooperative: z
      .boolean()
      .default(true)
      .describe("whether a store in doubt also asks the other stores"),
    takesOverAfter: wholeNumber(0)
      .nullable()
      .default(3)
      .describe(
        "number of unanswered questions after which a store in doubt takes over coordination; null for never",
      ),
    lockedTries: wholeNumber(0)
      .default(20)
      .describe("how often a transfer that meets a lock is retried before its client is told"),
    milliseconds: milliseconds.prefault({}).describe("timeouts and retry intervals, as JSON"),
    limits: limits.prefault({}).describe("limits on sizes and counts, as JSON"),
  },
  messages: {
    Prepare: {
      tx,
      low,
      operations: operation.array(),
      writers,
      id: text.optional(),
      term: term.optional(),
    },
    /** A no has a reason. */
    Vote: { tx, vote: z.enum(["yes", "readOnly", "no"]), reason: reason.optional() },
    /** `next` is for a store that replaces a lost one: no transaction from this one on has begun. */
    Decision: { tx, decision, next: tx.optional(), term: term.optional() },
    Ack: { tx },
    /** I am in doubt: what was decided? */
    Inquiry: { tx },
    /** From one store to another. */
    Answer: { tx, decision },
    /** From a store in doubt to another: the coordinator stays away, and I decide in its place, if all others let me. */
    TakeOver: { tx },
    /** I let you, and this is where I stand. */
    Agreement: { tx, state },
    /** I replace the coordinator: obey no earlier one. `tx` has start 0, and my term as its number. */
    Fence: { tx },
    /** All that I know. See since.ts for the two bounds. */
    Report: {
      tx,
      ended: tx,
      since: tx,
      entries: z.object({ tx, state, writers, ...operatorDetails }).array(),
    },
  },
  records: {
    /** The coordinator has begun to number transactions again. */
    started: { start: natural },
    collecting: { tx, transfer },
    decided: { tx, transfer, outcome },
    /** Everybody has acknowledged the decision, which need not have a record of its own. */
    end: { tx, outcome },
    /** Ids of transfers that are too old to be remembered, as hashes. It adds to what the log says before and after it. */
    forgotten: { ids: text },
    /** All that the log said before it. What is to be forgotten first comes first. */
    coordinatorCheckpoint: {
      start: natural,
      transactions: z.object({ tx, transfer, outcome: outcome.nullable() }).array(),
      remembered: z.object({ id: text, digest: text, outcome }).array(),
      successor: z
        .object({
          term,
          isReady: z.boolean(),
          inherited,
          resolved: z.object({ tx, decision }).array(),
        })
        .optional(),
    },
    // A coordinator that replaces a lost one.
    succeeding: { term },
    /** All stores have reported. */
    succeeded: { start: natural, inherited },
    /** By an operator. */
    resolved: { tx, decision },
    /** No store needs to be told any more. */
    released: { tx },
    // A store.
    fenced: { term },
    opened: { account, amount },
    prepared: { tx, low, redo, writers, id: text.optional() },
    carriedOut: { tx, decision },
    participantCheckpoint: {
      low,
      /** The store replaces one that lost its disk, and waits for the answer to the question with this number. */
      joining: natural.optional(),
      since: tx.optional(),
      term: term.optional(),
      accounts: z.object({ account, opened: amount, balance: amount }).array(),
      transactions: z.object({ tx, state, redo, writers, id: text.optional() }).array(),
    },
  },
  commands: {
    /** At a store, as is `balance`. Opening an account again with the same amount does nothing. */
    open: { account, amount },
    balance: { account },
    /** At the coordinator. */
    transfer: transferFields,
    /** It has a type of its own, since earlier releases would do the transfer and leave the work out. */
    transaction: { ...transferFields, work },
    /** At a coordinator that replaces a lost one: the transactions whose outcome no store knows. */
    inDoubt: {},
    resolve: { transaction: text, decision },
  },
  results: {
    committed: {},
    /** Nothing was moved, nor will be: another try is another transfer, with an id of its own. */
    aborted,
    opened: {},
    balance: { amount: z.int() },
    /** The account takes part in a transfer that is not decided, as far as the store knows. */
    locked: {},
    /** Ids of new transfers must begin with `prefix`. */
    inDoubt: {
      prefix: text,
      transactions: z
        .object({ transaction: text, ...operatorDetails, stores: store.array() })
        .array(),
    },
    resolved: {},
    unavailable: { why: text },
    /** The command makes no sense, and will not later. With `outcome` it was asked for so long ago that it may have been done then. */
    refused: { why: text, outcome: z.literal("unknown").optional(), prefix: text.optional() },
  },
  /** Of a transaction, at its coordinator or at a store in doubt; and of a transfer that met a lock as this transaction. */
  timers: { transaction: { key: text }, locked: { key: text } },
} satisfies Schema;

// Names for the types that follow from the declaration.

type Variant<U, T> = Extract<U, { type: T }>;
type SchemaMessage = Frozen<Union<typeof commitSchema.messages>>;
type Vote = Pick<Variant<SchemaMessage, "Vote">, "type" | "tx"> &
  Frozen<{ vote: "yes" | "readOnly" } | { vote: "no"; reason: AbortReason }>;

export type Message = Exclude<SchemaMessage, { type: "Vote" }> | Vote;
export type CommitRecord = Frozen<Union<typeof commitSchema.records>>;
export type Command =
  | Exclude<Frozen<Union<typeof commitSchema.commands>>, { type: "transfer" }>
  | Transfer;
export type Result = Frozen<Union<typeof commitSchema.results>>;

export type Transfer = Variant<CommitRecord, "decided">["transfer"];
export type TransactionCommand = Variant<Command, "transaction">;
export type AccountRef = Transfer["from"];
export type ResourceWork = TransactionCommand["work"][number];
export type Outcome = Variant<Result, "committed" | "aborted">;
export type AbortReason = Variant<Result, "aborted">["reason"];
export type Operation = Variant<Message, "Prepare">["operations"][number];
export type ParticipantStatus = Variant<Message, "Agreement">["state"];
export type Report = Variant<Message, "Report">;
export type InheritedTransaction = Variant<CommitRecord, "succeeded">["inherited"][number];
export type Redo = Variant<CommitRecord, "prepared">["redo"][number];
export type CoordinatorCheckpoint = Omit<Variant<CommitRecord, "coordinatorCheckpoint">, "type">;
export type ParticipantCheckpoint = Omit<Variant<CommitRecord, "participantCheckpoint">, "type">;

/** Of a transaction, at its coordinator or at a participant that is in doubt; and of a transfer that met a lock as this transaction. */
export type Timer = `transaction ${TransactionKey}` | `locked ${TransactionKey}`;

export const wire = createLenientChecks(commitSchema);

export const isCommand = (value: unknown): value is Command => wire.malformed(value) === undefined;
export const isResult = (value: unknown): value is Result => wire.isResult(value);
export const isMessage = (value: unknown): value is Message =>
  wire.isMessage(value) && !lacksReason(value as Message);

const lacksReason = (message: Message): boolean =>
  message.type === "Vote" && message.vote === "no" && !message.reason;
