// Names for the types that follow from the declaration.
import type { Frozen, Union } from "../../kit/schema.ts";
import type { TransactionKey } from "./transaction-id.ts";
import type { words } from "./words.ts";

type Of<U, T> = Extract<U, { type: T }>;
type Said = Frozen<Union<typeof words.messages>>;
type Vote = Pick<Of<Said, "Vote">, "type" | "tx"> &
  Frozen<{ vote: "yes" | "readOnly" } | { vote: "no"; reason: Reason }>;

export type Message = Exclude<Said, { type: "Vote" }> | Vote;
export type CommitRecord = Frozen<Union<typeof words.records>>;
export type Command =
  | Exclude<Frozen<Union<typeof words.commands>>, { type: "transfer" }>
  | Transfer;
export type Result = Frozen<Union<typeof words.results>>;

export type Transfer = Of<CommitRecord, "decided">["transfer"];
export type Transaction = Of<Command, "transaction">;
export type Place = Transfer["from"];
export type Work = Transaction["work"][number];
export type Outcome = Of<Result, "committed" | "aborted">;
export type Reason = Of<Result, "aborted">["reason"];
export type Operation = Of<Message, "Prepare">["operations"][number];
export type Standing = Of<Message, "Agreement">["state"];
export type Report = Of<Message, "Report">;
export type Inherited = Of<CommitRecord, "succeeded">["inherited"][number];
export type Redo = Of<CommitRecord, "prepared">["redo"][number];
export type CoordinatorCheckpoint = Omit<Of<CommitRecord, "coordinatorCheckpoint">, "type">;
export type ParticipantCheckpoint = Omit<Of<CommitRecord, "participantCheckpoint">, "type">;

/** Of a transaction, at its coordinator or at a participant that is in doubt; and of a transfer that met a lock as this transaction. */
export type Timer = `transaction ${TransactionKey}` | `locked ${TransactionKey}`;
