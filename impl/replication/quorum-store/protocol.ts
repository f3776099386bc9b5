// The quorum store's types by role, as every protocol's core has them.

import type { NodeOf } from "../../kit/protocol.ts";
import type { Union } from "../../kit/schema.ts";
import type { Protocol } from "../../runtime/core.ts";
import type { QuorumStoreConfig } from "./config.ts";
import { type QuorumRules, quorumRules } from "./rules.ts";
import type { Command, Message, quorumStoreSchema, Result, StoreRecord } from "./schema.ts";
import type { Replica, StoreState } from "./state.ts";

export type Timer = `operation ${number}` | "catch-up";

export interface QuorumStore extends Protocol {
  readonly config: QuorumStoreConfig;
  readonly state: StoreState;
  readonly message: Message;
  readonly record: StoreRecord;
  readonly command: Command;
  readonly result: Result;
  readonly timer: Timer;
}

// The kit's node, with the store's read-only types.

export type StoreTimer = Union<typeof quorumStoreSchema.timers>;

export interface StoreNode
  extends NodeOf<Omit<QuorumStore, "timer"> & { readonly timer: StoreTimer }, Replica> {
  /** Only `quorumStore(rules)` gives them. */
  readonly rules?: QuorumRules;
}

export const getRules = ({ rules = quorumRules }: StoreNode): QuorumRules => rules;
