// One step of a quorum store node with a flat state. `Turn` implements the kit's node interface, so
// the store's handlers run on it unchanged.
import { prepareHandlers } from "../../kit/create-core.ts";
import { EARLY } from "../../kit/protocol.ts";
import { createCheckpointPages } from "../../replication/quorum-store/checkpoint.ts";
import type { QuorumStore, StoreTimer, Timer } from "../../replication/quorum-store/protocol.ts";
import type { QuorumRules } from "../../replication/quorum-store/rules.ts";
import type { Message, Result, StoreRecord } from "../../replication/quorum-store/schema.ts";
import type { Checkpoint, StoreState } from "../../replication/quorum-store/state.ts";
import { store } from "../../replication/quorum-store/store.ts";
import { setValueCopyOnWrite } from "../../runtime/buckets.ts";
import type { Lsn, NodeId, Step } from "../../runtime/core.ts";
import { byRules, FlatTurn, type Writable } from "../flat-turn.ts";

export const handlersWith = byRules((rules: QuorumRules) =>
  prepareHandlers({ ...store, pages: createCheckpointPages(rules) }),
);

const TABLES = ["operations", "listings", "loopback"] as const;

export class Turn extends FlatTurn<QuorumStore, StoreState> {
  declare readonly local: Message[];
  readonly rules: QuorumRules;
  readonly having = setValueCopyOnWrite;

  constructor(before: StoreState, rules: QuorumRules, isInPlace: boolean | object = false) {
    super(handlersWith(rules), before, isInPlace ? null : TABLES);
    this.rules = rules;
    this.memory.rewriting = before.checkpoint;
    this.loopback = this.state.loopback;
    // These are too large to copy. Freezing them makes `setValueCopyOnWrite` copy on demand.
    if (!isInPlace) for (const map of [before.copies, before.writes.young]) Object.freeze(map);
  }

  get now(): StoreState {
    return this.state;
  }
  get s(): Writable<StoreState> {
    return this.state;
  }
  get copies(): StoreState["copies"] {
    return this.state.copies;
  }
  set copies(copies) {
    this.state.copies = copies;
  }
  get operations(): StoreState["operations"] {
    return this.state.operations;
  }
  set operations(operations) {
    this.state.operations = operations;
  }
  get writes(): StoreState["writes"] {
    return this.state.writes;
  }
  set writes(writes) {
    this.state.writes = writes;
  }
  get catchUp(): StoreState["catchUp"] {
    return this.state.catchUp;
  }
  set catchUp(catchUp) {
    this.state.catchUp = catchUp;
  }
  get loopback(): StoreState["loopback"] {
    return this.memory.toItself as Writable<StoreState["loopback"]>;
  }
  set loopback(loopback) {
    this.memory.toItself = loopback as Writable<typeof loopback>;
  }

  protected override nameOf(timer: StoreTimer): Timer {
    return timer.type === "catchUp" ? "catch-up" : `operation ${timer.number}`;
  }

  protected override timerOf(name: string): StoreTimer {
    return name === "catch-up"
      ? { type: "catchUp" }
      : { type: "operation", number: Number(name.split(" ")[1]) };
  }

  protected discardAfter(first: Lsn, last: Lsn): Lsn {
    return this.rules.discardAfter({ first, last });
  }

  override step(): Step<QuorumStore> {
    this.state.checkpoint = this.memory.rewriting as Checkpoint | null;
    this.state.loopback = this.loopback;
    return super.step();
  }
}

/** Logs the records without applying them, and returns the LSN of the last one. */
export const append = (turn: Turn, records: readonly StoreRecord[]): Lsn => {
  turn.log(records);
  return turn.lsn;
};

export const send = (turn: Turn, to: NodeId, message: Message, after: Lsn): void =>
  turn.send(to, message, { after });

export const reply = (turn: Turn, session: string, seq: number, result: Result): void =>
  turn.reply({ session, seq }, result, EARLY);

export const reject = (turn: Turn, from: NodeId, why: string): void => turn.reject(from, why);
