// Compares a running database with the spec `transaction-commit`, one copy for each transaction.
//
// The spec's resource managers must all commit or all abort. Here they are:
// - the client, which is prepared once its function has returned, and decides what it reports;
// - the home shard's record of the transaction, which is prepared while it is open;
// - each key, which is prepared while a shard stores the client's write. A key that is not written
//   has nothing to store. Keys stand in for shards, because ranges move between shards.
//
// The monitor numbers each command that a client sends to a shard's log. The first replica that
// applies it takes the spec's actions. Every other replica, and every replay after a crash, must
// reach the same state and result.
import { isDeepStrictEqual } from "node:util";
import { Matcher } from "../../../../checker/conform/watch.ts";
import { natural } from "../../../../impl/kit/fields.ts";
import type { Union } from "../../../../impl/kit/schema.ts";
import type { AnyStateMachine } from "../../../../impl/kit/state-machine.ts";
import { ownedRanges } from "../../../../impl/partitioning/owned-ranges.ts";
import type {
  GroupClient,
  ShardAnswer,
} from "../../../../impl/services/database/client/group-client.ts";
import { getHomeShard, type KeyValue } from "../../../../impl/services/database/schema.ts";
import { shard } from "../../../../impl/services/database/shard.ts";
import type { Shard } from "../../../../impl/services/database/shard-tables.ts";
import { onKey } from "../../../../impl/transactions/lock-manager.ts";
import { transactionCommit } from "../../../../specs/commit/transaction-commit.ts";
import { instance } from "../../../../specs/language/index.ts";
import { KEYS } from "./random-transactions.ts";

type Command = Union<typeof shard.commands>;
type Action = "prepare" | "commit" | "abort";
/** The value that a transaction writes to each key. Null deletes the key. */
export type Writes = ReadonlyMap<string, string | null>;

const MANAGERS = ["client", "home", ...KEYS];
const target = instance(transactionCommit, { resourceManagers: MANAGERS.length });

interface Transaction {
  readonly name: string;
  readonly matcher: Matcher<typeof target.spec>;
  /** Each resource manager's last action. */
  readonly lastActions: Map<string, Action>;
  /** The shard that stores the prepared write of each key. */
  readonly preparedAt: Map<string, number>;
  writes?: Writes;
  commitNumber?: number;
}

export class CommitMonitor {
  /** The first difference from the spec. It is not thrown, because the database would catch it. */
  divergence: string | undefined;
  /** The actions that were taken, such as "home commit" and "key abort". */
  readonly taken = new Set<string>();
  private readonly transactions = new Map<string, Transaction>();
  /** What each session is committing. Its name is known once it sends a `prepare`. */
  private readonly commits = new Map<string, { writes: Writes; transaction?: Transaction }>();
  /** The numbered commands, and what their first application led to. */
  private readonly commands: { shard: number; first?: { result: ShardAnswer } }[] = [];
  /** The writes that have committed in the spec, in order. */
  private readonly committed: (KeyValue & { commitNumber: number })[] = [];

  /** Notes that a transaction's function has returned. */
  beginCommit(session: string, writes: Writes): void {
    this.commits.set(session, { writes });
  }

  /** Notes the outcome that the client reports for its current attempt. */
  report(session: string, outcome: "commit" | "abort" | "unknown"): void {
    const { transaction, writes = new Map() } = this.commits.get(session) ?? {};
    this.commits.delete(session);
    if (outcome === "unknown") return;
    if (transaction !== undefined) this.take(transaction, "client", outcome);
    else if (outcome === "commit") this.compare("the writes that were never sent", [...writes], []);
  }

  /** Wraps a client's connection, to number its commands and check the replies. */
  watchClient(groups: GroupClient, session: string): GroupClient {
    const send: GroupClient["shard"] = async (of, command) => {
      if (command.type === "prepare") this.prepareClient(session, command.transaction);
      if (shard.reads.includes(command.type)) {
        const reply = await groups.shard(of, command);
        this.compareFoundRows(command, reply);
        return reply;
      }
      const numbered = { ...command, id: this.commands.push({ shard: of }) - 1 };
      const reply = await groups.shard(of, numbered);
      this.compare(`the reply to ${command.type}`, reply, this.commands[numbered.id].first?.result);
      return reply;
    };
    return { ...groups, shard: send };
  }

  /** Wraps the shards' state machine, to see every numbered command that a replica applies. */
  watchShards(machine: AnyStateMachine): AnyStateMachine {
    const apply = (state: Shard, { id, ...command }: Command & { id?: number }) => {
      const result = machine.apply[command.type](state, command) as ShardAnswer;
      if (id !== undefined) this.onApplied(id, state, command, result);
      return result;
    };
    const types = Object.keys(machine.commands);
    return {
      ...machine,
      commands: Object.fromEntries(
        types.map((type) => [type, { ...machine.commands[type], id: natural.optional() }]),
      ),
      apply: Object.fromEntries(types.map((type) => [type, apply as never])),
    };
  }

  /** Checks a read of all rows that was made after the other clients had stopped. */
  compareFinalRows(rows: readonly KeyValue[]): void {
    this.compare("the final rows", rows, this.listRows(KEYS));
    for (const { name, lastActions, preparedAt } of this.transactions.values())
      if (lastActions.get("client") === "commit")
        this.compare(`the unapplied writes of ${name}`, [...preparedAt.keys()], []);
  }

  private prepareClient(session: string, name: string): void {
    const commit = this.commits.get(session)!;
    const transaction = (commit.transaction = this.getTransaction(name));
    if (transaction.writes !== undefined) return;
    transaction.writes = commit.writes;
    for (const manager of ["client", ...KEYS.filter((key) => !commit.writes.has(key))])
      this.take(transaction, manager, "prepare");
  }

  private onApplied(id: number, state: Shard, command: Command, result: ShardAnswer): void {
    const entry = this.commands[id];
    const { rows, locks, prepared, begun, ranges } = state;
    const outcome = JSON.parse(JSON.stringify({ result, rows, locks, prepared, begun, ranges }));
    if (entry.first !== undefined)
      return this.compare(`a replica of shard ${entry.shard}`, outcome, entry.first);
    entry.first = outcome;
    if ("transaction" in command)
      this.followCommand(
        this.getTransaction(command.transaction),
        entry.shard,
        state,
        command,
        result,
      );
    this.compareShard(entry.shard, state);
    this.compareFoundRows(command, result);
  }

  private followCommand(
    transaction: Transaction,
    of: number,
    state: Shard,
    command: Command,
    result: ShardAnswer,
  ): void {
    const { name, lastActions, preparedAt } = transaction;
    // A `prepare` that also commits stores and applies its writes in one step.
    if (command.type === "prepare" && ["prepared", "committed"].includes(result.type))
      for (const { key } of command.writes) {
        preparedAt.set(key, of);
        this.take(transaction, key, "prepare");
      }

    if (of === getHomeShard(name)) {
      const hasRecord = name in state.begun || result.type === "committed";
      if (hasRecord && !lastActions.has("home")) this.take(transaction, "home", "prepare");
      if (!hasRecord && lastActions.get("home") === "prepare")
        this.take(transaction, "home", "abort");
      if (result.type === "committed" && lastActions.get("home") !== "commit") {
        transaction.commitNumber = result.at;
        this.take(transaction, "home", "commit");
      }
    }

    const isCommit =
      result.type === "committed" || (command.type === "finish" && command.at !== null);
    if (!isCommit && command.type !== "finish" && command.type !== "abort") return;
    this.finishKeys(transaction, of, isCommit ? "commit" : "abort");
    if (command.type !== "renew")
      this.compare(
        `the locks of the finished ${name}`,
        state.locks.filter((lock) => lock.transaction === name),
        [],
      );
  }

  private finishKeys(transaction: Transaction, of: number, action: Action): void {
    const { preparedAt, writes, commitNumber = 0 } = transaction;
    for (const key of KEYS.filter((key) => preparedAt.get(key) === of)) {
      preparedAt.delete(key);
      this.take(transaction, key, action);
      if (action === "commit")
        this.committed.push({ key, value: writes?.get(key) ?? null, commitNumber });
    }
  }

  /** The shard must hold the spec's committed rows, and its prepared writes under a lock. */
  private compareShard(of: number, { ranges, rows, prepared, locks }: Shard): void {
    for (const key of KEYS.filter((key) => ownedRanges.stateOf(ranges, onKey(key)) !== "away")) {
      const value = rows.find((row) => row.key === key)?.versions.at(-1)?.value ?? null;
      this.compare(`row ${key} of shard ${of}`, value, this.getValue(key));
    }
    for (const { name, preparedAt, writes } of this.transactions.values()) {
      const keys = KEYS.filter((key) => preparedAt.get(key) === of);
      this.compare(
        `the prepared writes of ${name}`,
        prepared[name] ?? [],
        keys.map((key) => ({ key, value: writes?.get(key) })),
      );
      const held = locks.filter(
        (lock) => lock.transaction === name && lock.isExclusive && lock.isGranted,
      );
      this.compare(
        `the unlocked writes of ${name}`,
        keys.filter((key) => !held.some(({ from }) => from === key)),
        [],
      );
    }
  }

  private compareFoundRows(command: Command, result: ShardAnswer): void {
    if (result.type !== "found" || !("from" in command)) return;
    const keys = KEYS.filter(
      (key) => key >= command.from && (result.until === null || key < result.until),
    );
    const snapshot = command.type === "read" ? command.snapshot : null;
    this.compare(
      `the rows of a ${command.type}`,
      result.rows,
      this.listRows(keys, snapshot ?? undefined),
    );
  }

  private listRows(keys: readonly string[], snapshot?: number): KeyValue[] {
    return keys
      .map((key) => ({ key, value: this.getValue(key, snapshot) }))
      .filter(({ value }) => value !== null);
  }

  private getValue(key: string, snapshot = Number.POSITIVE_INFINITY): string | null {
    return (
      this.committed.findLast((write) => write.key === key && write.commitNumber <= snapshot)
        ?.value ?? null
    );
  }

  private getTransaction(name: string): Transaction {
    if (!this.transactions.has(name)) {
      const matcher = new Matcher(target, { engine: "lockstep", invariants: true });
      matcher.start();
      this.transactions.set(name, { name, matcher, lastActions: new Map(), preparedAt: new Map() });
    }
    return this.transactions.get(name)!;
  }

  private take({ name, matcher, lastActions }: Transaction, manager: string, action: Action): void {
    const rm = target.spec.state.rm.keys.values[MANAGERS.indexOf(manager)];
    if (matcher.step({ does: { action, args: { rm } } }).verdict !== "conforms")
      this.divergence ??= `The spec does not let ${manager} ${action} ${name} after ${JSON.stringify(Object.fromEntries(lastActions))}.`;
    lastActions.set(manager, action);
    this.taken.add(`${KEYS.includes(manager) ? "key" : manager} ${action}`);
  }

  private compare(subject: string, actual: unknown, expected: unknown): void {
    if (!isDeepStrictEqual(actual, expected))
      this.divergence ??= `Expected ${subject} to be ${JSON.stringify(expected)}, but found ${JSON.stringify(actual)}.`;
  }
}
