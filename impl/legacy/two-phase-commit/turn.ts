// One step of a two-phase commit node with a flat state. `Turn` implements the kit's node
// interface, so the protocol's handlers run on it unchanged.

import { commit } from "../../commit/two-phase-commit/commit.ts";
import type { CommitTimer, TwoPhaseCommit } from "../../commit/two-phase-commit/node.ts";
import { checkpoint } from "../../commit/two-phase-commit/records.ts";
import type { CommitRules } from "../../commit/two-phase-commit/rules.ts";
import type { CommitRecord, Message, Result, Timer } from "../../commit/two-phase-commit/schema.ts";
import type { CoordinatorState, ParticipantState } from "../../commit/two-phase-commit/state.ts";
import { type TransactionId, toKey } from "../../commit/two-phase-commit/transaction-id.ts";
import { prepareHandlers } from "../../kit/create-core.ts";
import type { RequestId } from "../../kit/protocol.ts";
import type { Tagged } from "../../kit/schema.ts";
import { setValueCopyOnWrite } from "../../runtime/buckets.ts";
import type { Lsn, NodeId } from "../../runtime/core.ts";
import { byRules, FlatTurn } from "../flat-turn.ts";

export {
  cancelTimer,
  getVariant as variantOf,
  setTimer,
} from "../../commit/two-phase-commit/node.ts";

type AnyState = CoordinatorState | ParticipantState;

const handlersWith = byRules((rules: CommitRules) =>
  prepareHandlers({ ...commit, checkpoint: (state) => checkpoint(state, rules) }),
);

const TABLES = {
  coordinator: ["transactions", "waiting", "inherited"],
  participant: ["transactions", "doubts"],
};

export class Turn<S extends AnyState = AnyState> extends FlatTurn<TwoPhaseCommit, S> {
  readonly rules: CommitRules;
  readonly having = setValueCopyOnWrite;

  constructor(before: S, rules: CommitRules, isInPlace = false) {
    super(handlersWith(rules), before, isInPlace ? null : (TABLES[before.role] as (keyof S)[]));
    this.rules = rules;
    // These are too large to copy. Freezing them makes `setValueCopyOnWrite` copy on demand.
    if (!isInPlace)
      Object.freeze(before.role === "coordinator" ? before.remembered.young : before.accounts);
  }

  read<K extends keyof S>(field: K): S[K] {
    return this.state[field];
  }

  write<K extends keyof S>(field: K, value: S[K]): void {
    this.state[field] = value;
  }

  /** Emits one `append` effect for each record. */
  override log(records: Iterable<Tagged>): void {
    for (const record of records) super.log([record]);
  }

  protected override nameOf({ type, key }: CommitTimer): string {
    return `${type} ${key}`;
  }

  protected override timerOf(name: string): CommitTimer {
    const [type, key] = name.split(" ");
    return { type, key } as CommitTimer;
  }

  protected discardAfter(_: Lsn, last: Lsn): Lsn {
    return this.rules.discardAfter(last);
  }
}

export type CoordinatorTurn = Turn<CoordinatorState>;
export type ParticipantTurn = Turn<ParticipantState>;
type AnyTurn = Pick<Turn, "log" | "lsn" | "send" | "reply" | "reject">;

/** Logs the record without applying it, and returns its LSN. */
export const append = (turn: AnyTurn, record: CommitRecord): Lsn => {
  turn.log([record]);
  return turn.lsn;
};

export const send = (turn: AnyTurn, to: NodeId, message: Message, after: Lsn): void =>
  turn.send(to, message, { after });

export const reply = (turn: AnyTurn, request: RequestId, result: Result, after: Lsn): void =>
  turn.reply(request, result, { after });

export const reject = (turn: AnyTurn, from: NodeId, why: string): void => turn.reject(from, why);

export const timerOf = (tx: TransactionId): Timer => `transaction ${toKey(tx)}`;
