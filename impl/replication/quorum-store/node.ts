// The kit's node, with the store's read-only types.
import type { NodeOf } from "../../kit/protocol.ts";
import type { Union } from "../../kit/schema.ts";
import type { QuorumStore } from "./protocol.ts";
import { type QuorumRules, quorumRules } from "./rules.ts";
import type { Replica } from "./state.ts";
import type { words } from "./words.ts";

export type StoreTimer = Union<typeof words.timers>;

export interface StoreNode
  extends NodeOf<Omit<QuorumStore, "timer"> & { readonly timer: StoreTimer }, Replica> {
  /** Only `quorumStore(rules)` gives them. */
  readonly rules?: QuorumRules;
}

export const rulesOf = ({ rules = quorumRules }: StoreNode): QuorumRules => rules;
