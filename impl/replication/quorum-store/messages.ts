// Names for the types that follow from the declaration.
import type { Frozen, Union } from "../../kit/schema.ts";
import type { NodeId } from "../../runtime/core.ts";
import type { quorumStoreSchema } from "./words.ts";

/** A node tells itself that messages of another may have been `Missed`. That never comes from outside. */
export type Message = Frozen<
  Union<typeof quorumStoreSchema.messages> | { type: "Missed"; node: NodeId }
>;
export type StoreRecord = Frozen<Union<typeof quorumStoreSchema.records>>;
export type Command = Frozen<Union<typeof quorumStoreSchema.commands>>;
export type Result = Frozen<Union<typeof quorumStoreSchema.results>>;

export type OperationId = Extract<Message, { type: "Ask" }>["op"];
export type KeyVersion = Extract<Message, { type: "Versions" }>["versions"][number];
export type KeyCopy = Extract<Message, { type: "Copies" }>["copies"][number];

export type Put = Extract<Command, { type: "put" }>;
export type Delete = Extract<Command, { type: "delete" }>;
export type Get = Extract<Command, { type: "get" }>;
export type Cas = Extract<Command, { type: "cas" }>;
export type List = Extract<Command, { type: "list" }>;
export type KeyCommand = Exclude<Command, List>;
/** What asks for one key. */
export type KeyRequest = Readonly<{ session: string; seq: number; command: KeyCommand }>;
