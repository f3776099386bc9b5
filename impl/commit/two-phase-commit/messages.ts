// Names for the types that follow from the declaration.
import type { Frozen, Union } from "../../kit/schema.ts";
import type { TransactionKey } from "./transaction-id.ts";
import type { commitSchema } from "./words.ts";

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
