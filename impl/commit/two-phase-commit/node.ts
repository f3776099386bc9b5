// The kit's node, with the types of one role.
import type { NodeMemory } from "../../kit/node-memory.ts";
import type { NodeOf } from "../../kit/protocol.ts";
import type { Union } from "../../kit/schema.ts";
import type { Protocol } from "../../runtime/core.ts";
import type { CommitConfig } from "./config.ts";
import { type CommitRules, commitRules } from "./rules.ts";
import type { Command, CommitRecord, commitSchema, Message, Result, Timer } from "./schema.ts";
import type {
  Coordinator,
  CoordinatorState,
  Participant,
  ParticipantState,
  Site,
} from "./state.ts";
import { type TransactionId, toKey } from "./transaction-id.ts";
import { type PresumptionVariant, variants } from "./variants.ts";

// Two-phase commit's types by role, as every protocol's core has them.

export interface TwoPhaseCommit extends Protocol {
  readonly config: CommitConfig;
  readonly state: CoordinatorState | ParticipantState;
  readonly message: Message;
  readonly record: CommitRecord;
  readonly command: Command;
  readonly result: Result;
  readonly timer: Timer;
}

/** The same, as the kit runs it. */
export interface KitTwoPhaseCommit extends Omit<TwoPhaseCommit, "state" | "timer"> {
  readonly state: NodeMemory<Site>;
  readonly timer: string;
}

export type CommitTimer = Union<typeof commitSchema.timers>;

export interface SiteNode<S extends Site = Site>
  extends NodeOf<Omit<TwoPhaseCommit, "timer"> & { readonly timer: CommitTimer }, S> {
  /** Only `twoPhaseCommit(rules)` gives them. */
  readonly rules?: CommitRules;
}

export type CoordinatorNode = SiteNode<Coordinator>;
export type ParticipantNode = SiteNode<Participant>;

export const getRules = ({ rules = commitRules }: SiteNode): CommitRules => rules;

export const getVariant = ({ config }: Pick<SiteNode, "config">): PresumptionVariant =>
  variants[config.presumed];

/** For Prepare and Decision. */
export const termField = ({ state: { term } }: Pick<SiteNode, "state">) =>
  term === undefined ? undefined : { term };

export const setTimer = (
  node: SiteNode,
  tx: TransactionId,
  name: keyof CommitConfig["milliseconds"],
): void => node.expireIn({ type: "transaction", key: toKey(tx) }, node.config.milliseconds[name]);

export const cancelTimer = (node: SiteNode, tx: TransactionId): void =>
  node.cancel({ type: "transaction", key: toKey(tx) });
