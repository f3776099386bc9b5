// Follows one group of transactions in specs/transactions/deadlock-detection/deadlock-detection.ts.
// The real names of its transactions and keys are the spec's, after a prefix.
//
// A lock is taken, and a transaction ends, when the record reaches a disk. The spec ends a
// transaction at all sites at once, which here is when the first site has logged the end.
//
// When a site aborts a victim, the spec must find the same deadlock with its own reports or probes.
// Two kinds of victim are instead aborted by the spec's user, because the spec has no queues and its
// reports are never late: one whose cycle runs through a queue, and one of a phantom deadlock. Such
// a victim must still have the greatest name on a cycle of edges that have all existed.
import type { Instance, Mismatch, Read } from "../../../../specs/language/index.ts";
import type {
  DeadlockDetection,
  deadlockDetection as detectionSpec,
} from "../../../../specs/transactions/deadlock-detection/deadlock-detection.ts";
import { programsOf, type Txn } from "../../../../specs/transactions/programs.ts";
import { compareDeeply } from "../../../kit/conformance/deferred-actions.mapping.ts";
import type {
  NodeStep,
  NodeStepMapping,
  SpecAction,
} from "../../../kit/conformance/node-steps.mapping.ts";
import { listMismatches } from "../../../kit/conformance/write-queue.mapping.ts";
import type { RuntimeTypes } from "../../../kit/create-core.ts";
import type { NodeId } from "../../../runtime/core.ts";
import { LockQueues } from "../../conformance/lock-queues.mapping.ts";
import type { DeadlockDetectionState, deadlockDetection } from "../deadlock-detection.ts";

type Spec = ReturnType<typeof detectionSpec>;
type SpecState = Read<Spec["state"]>;
type Action = SpecAction<Spec>;
export type Types = RuntimeTypes<typeof deadlockDetection.schema, DeadlockDetectionState>;
type Step = NodeStep<Types>;

interface Transaction {
  readonly id: Txn;
  /** The keys that it locks, in order. */
  readonly keys: readonly string[];
  /** The number of locks that it has taken. */
  done: number;
  state: "running" | "committed" | "aborted";
  /** The site that has aborted it, until it releases there. */
  victimAt?: NodeId | undefined;
  wasVictim?: boolean;
}

export class DeadlockDetectionMapping implements NodeStepMapping<Types, Spec> {
  private readonly spec: Spec;
  private readonly constants: DeadlockDetection;
  private readonly nodes: readonly NodeId[];
  private readonly prefix: string;
  private readonly transactions = new Map<string, Transaction>();
  private readonly queues = new LockQueues();

  constructor({ spec, constants }: Instance<Spec>, nodes: readonly NodeId[], prefix: string) {
    this.spec = spec;
    this.constants = constants as DeadlockDetection;
    this.nodes = nodes;
    this.prefix = prefix;
    const { rest } = programsOf(this.constants.programs);
    for (const [i, id] of spec.state.txn.keys.values.entries()) {
      const keys = rest(id, 0).map(({ keys: [key] }) => prefix + key);
      this.transactions.set(`${prefix}t${i + 1}`, { id, keys, done: 0, state: "running" });
    }
  }

  listActions({ node, event, durable }: Step): Action[] {
    if (event.action === "request") this.requireProgramOrder(event.args.command);
    return durable.flatMap((record) => this.mapRecord(node, record));
  }

  *compare(s: SpecState, step: Step): Iterable<Mismatch> {
    const { node, before, after, durable, sent, allReplies } = step;
    const state = after.core?.state;
    const hasChanged = durable.length > 0 || state?.locks !== before.core?.state.locks;
    if (state && hasChanged && after.disk.pending.length === 0)
      yield* this.compareSite(s, node, state);

    for (const { to, message } of sent)
      if (!this.isJustified(message))
        yield {
          field: `message from ${node} to ${to}`,
          implementation: message,
          spec: "no such wait",
        };

    for (const { command, result } of allReplies) {
      const transaction = this.transactions.get(command.transaction);
      if (transaction === undefined || command.type !== "lock") continue;
      const { state, done } = s.txn[transaction.id];
      const owner = `reply to ${command.transaction} for ${command.key}`;
      if (result.type === "victim")
        yield* listMismatches(owner, {
          isVictim: [true, transaction.wasVictim === true],
          state: ["aborted", state],
        });
      // A repeated request may be answered after its client has given up and released elsewhere.
      const hasGivenUp = state === "aborted" && !transaction.wasVictim;
      if (result.type === "granted" && !hasGivenUp)
        yield* listMismatches(owner, {
          isGranted: [true, done > transaction.keys.indexOf(command.key)],
        });
    }
  }

  /** Shrinking removes requests, and a run in which a client skips a lock shows no bug. */
  private requireProgramOrder(command: Types["command"]): void {
    const transaction = this.transactions.get(command.transaction);
    if (
      command.type === "lock" &&
      transaction &&
      transaction.keys.indexOf(command.key) > transaction.done
    )
      throw new RangeError(
        `${command.transaction} asks for ${command.key} before it has its earlier locks.`,
      );
  }

  private listKeys(node: NodeId): string[] {
    return [...this.constants.sites[this.nodes.indexOf(node)]].map((key) => this.prefix + key);
  }

  private mapRecord(node: NodeId, record: Types["record"]): Action[] {
    if (!("transaction" in record)) return [];
    const name = record.transaction;
    const transaction = this.transactions.get(name);
    if (transaction === undefined) return [];
    const actions: Action[] = [];
    const keys = this.listKeys(node);
    if (record.type === "Wanted") this.queues.join(record.key, name);
    else if (record.type === "Aborted") {
      if (transaction.state === "running") actions.push(...this.explainVictim(name));
      Object.assign(transaction, { state: "aborted", victimAt: node, wasVictim: true });
      // A victim keeps the locks that it holds.
      for (const key of keys) if (this.queues.get(key)[0] !== name) this.queues.leave(key, name);
    } else {
      if (transaction.state === "running") {
        const isComplete = transaction.done === transaction.keys.length;
        transaction.state = isComplete ? "committed" : "aborted";
        actions.push({ action: isComplete ? "commit" : "userAborts", args: { t: transaction.id } });
      }
      if (transaction.victimAt === node) transaction.victimAt = undefined;
      for (const key of keys) this.queues.leave(key, name);
    }
    return [...actions, ...keys.flatMap((key) => this.grant(key))];
  }

  /** Lets the first transaction of a key's queue take the lock, unless it has done so or has ended. */
  private grant(key: string): Action[] {
    const first = this.transactions.get(this.queues.get(key)[0]);
    if (first?.state !== "running" || first.keys[first.done] !== key) return [];
    first.done++;
    return [{ action: "lock", args: { t: first.id } }];
  }

  /** Returns the actions by which the spec finds this victim. Their guards fail if it is none. */
  private explainVictim(name: string): Action[] {
    const idOf = (other: string) => (this.transactions.get(other) as Transaction).id;
    const t = idOf(name);
    const byUser: Action[] = [{ action: "userAborts", args: { t } }];
    const chain = this.listBlockers(name);
    const { detection } = this.constants;
    if (detection === "timeouts") {
      const waitsForEnded = chain.length === 0 && this.queues.findBlocker(name) !== undefined;
      return waitsForEnded ? byUser : [{ action: "timeOut", args: { t } }];
    }
    const isGreatestOnCycle = chain.includes(name) && chain.every((other) => other <= name);
    if (!isGreatestOnCycle && this.queues.hasPastPath(name, name)) return byUser;
    if (detection === "central") {
      const sites = this.spec.state.reported.keys.values;
      return [
        ...sites.map((site): Action => ({ action: "report", args: { site } })),
        { action: "abortVictim", args: { t } },
      ];
    }
    const forward = (other: string): Action => ({
      action: "passOn",
      args: { m: { type: "Probe", from: t, to: idOf(other) } },
    });
    return [
      { action: "probe", args: { t } },
      ...chain.filter((other) => other !== name).map(forward),
      { action: "abortSelf", args: { t } },
    ];
  }

  /** Lists the running transactions that one waits for, directly and then indirectly. */
  private listBlockers(name: string): string[] {
    const chain: string[] = [];
    let next = this.queues.findBlocker(name);
    while (
      next !== undefined &&
      !chain.includes(next) &&
      this.transactions.get(next)?.state === "running"
    ) {
      chain.push(next);
      next = this.queues.findBlocker(next);
    }
    return chain;
  }

  private *compareSite(s: SpecState, node: NodeId, { locks, victims }: DeadlockDetectionState) {
    for (const key of this.listKeys(node)) {
      const queue = locks.filter(({ from }) => from === key);
      const expected = this.queues.get(key);
      const holders = queue.filter(({ isGranted }) => isGranted).map((lock) => lock.transaction);
      yield* compareDeeply(
        `queue[${key}]`,
        queue.map((lock) => lock.transaction),
        expected,
      );
      yield* compareDeeply(`holders[${key}]`, holders, expected.slice(0, 1));

      const holder = this.transactions.get(holders[0]);
      const running = holder && s.txn[holder.id].state === "running" ? holder.id : null;
      yield* listMismatches(`lock[${key}]`, {
        holder: [running, s.lock[key.slice(this.prefix.length)]],
      });
    }
    for (const [name, { victimAt }] of this.transactions)
      yield* listMismatches(`${name} at ${node}`, {
        isVictim: [victims.includes(name), victimAt === node],
      });
  }

  /** Whether a message claims only waits that have existed. */
  private isJustified(message: Types["message"]): boolean {
    const { transactions, queues } = this;
    switch (message.type) {
      case "Probe":
        return (
          !transactions.has(message.from) ||
          (message.to < message.from && queues.hasPastPath(message.from, message.to))
        );
      case "Report":
        return message.waits.every(
          ({ from, to }) => !transactions.has(from) || queues.listPastEdges(from).includes(to),
        );
      case "Victim":
        return (
          !transactions.has(message.transaction) ||
          queues.hasPastPath(message.transaction, message.transaction)
        );
      default:
        return true;
    }
  }
}
