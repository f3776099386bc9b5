// The kit's node, with the store's read-only types.
import type { NodeOf } from "../../kit/protocol.ts";
import type { Union } from "../../kit/schema.ts";
import type { QuorumStore } from "./protocol.ts";
import { type QuorumRules, quorumRules } from "./rules.ts";
import type { Replica } from "./state.ts";
import type { quorumStoreSchema } from "./words.ts";

export type StoreTimer = Union<typeof quorumStoreSchema.timers>;

export interface StoreNode
  extends NodeOf<Omit<QuorumStore, "timer"> & { readonly timer: StoreTimer }, Replica> {
  /** Only `quorumStore(rules)` gives them. */
  readonly rules?: QuorumRules;
}

export const getRules = ({ rules = quorumRules }: StoreNode): QuorumRules => rules;
