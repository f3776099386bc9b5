// Compares one store's balances, locks, votes and replies with the reference model.
//
// The model learns from the log when a transaction is prepared, committed or aborted.
// transaction.mapping.ts checks those records against the spec.
import type { Mismatch } from "../../../../specs/language/index.ts";
import type { NodeStep } from "../../../kit/conformance/node-steps.mapping.ts";
import { listMismatches } from "../../../kit/conformance/write-queue.mapping.ts";
import { bucketEntries } from "../../../runtime/buckets.ts";
import type { Lsn, NodeId } from "../../../runtime/core.ts";
import { lastLsn } from "../../../runtime/host.ts";
import type { KitTwoPhaseCommit } from "../node.ts";
import type { Command, CommitRecord, Result } from "../schema.ts";
import type { Account } from "../state.ts";
import { type TransactionId, toKey } from "../transaction-id.ts";
import { ReferenceAccounts, type RequestedTransfer } from "./reference-accounts.mapping.ts";
import type { WorkTable } from "./work.mapping.ts";

type Step = NodeStep<KitTwoPhaseCommit>;
type StoredAccount = Pick<Account, "opened" | "balance"> & { readonly lock?: string | null };

export class AccountsComparison {
  private readonly getTransfer: (tx: TransactionId) => RequestedTransfer;
  /** The accounts after all appended records, and after the durable ones. */
  private memory: ReferenceAccounts;
  private readonly disk: ReferenceAccounts;
  /** The store's resource manager, if it has one. */
  private readonly work: WorkTable | undefined;
  /** The store's latest accounts. Few steps replace them. */
  private stored: { accounts: object; byName: Map<string, StoredAccount> } | undefined;

  constructor(
    store: NodeId,
    getTransfer: (tx: TransactionId) => RequestedTransfer,
    work?: WorkTable,
  ) {
    this.work = work;
    this.getTransfer = getTransfer;
    this.memory = new ReferenceAccounts(store);
    this.disk = new ReferenceAccounts(store);
  }

  *compare(step: Step): Iterable<Mismatch> {
    const { node, event, before, after } = step;
    for (const [i, record] of step.durable.entries()) {
      const lsn = before.disk.lsn + 1 + i;
      if (record.type === "opened") this.disk.open(record.account, record.amount, lsn);
      else if (record.type !== "participantCheckpoint") this.apply(this.disk, record, lsn);
      else {
        const saved = new Map(record.accounts.map((one) => [one.account, one]));
        yield* compareAccounts(`checkpoint[${node}]`, saved, this.disk);
      }
    }
    if (this.work) yield* this.work.compare(step, this.getTransfer);
    if (!before.up) this.memory = this.disk.copy();
    if (after.core?.state.role !== "participant") return;

    if (event.action === "request") yield* this.compareReply(step, event.args.command);
    yield* this.compareVote(step);
    for (const [i, record] of step.appended.entries())
      this.apply(this.memory, record, lastLsn(before.disk) + 1 + i);
    const { accounts } = after.core.state;
    if (accounts !== this.stored?.accounts || !Object.isFrozen(accounts))
      this.stored = { accounts, byName: new Map(bucketEntries(accounts)) };
    yield* compareAccounts(`store[${node}]`, this.stored.byName, this.memory);
  }

  private apply(reference: ReferenceAccounts, record: CommitRecord, lsn: Lsn): void {
    if (record.type !== "prepared" && record.type !== "carriedOut") return;
    const key = toKey(record.tx);
    if (record.type === "prepared") reference.prepare(key, this.getTransfer(record.tx));
    else if (record.decision === "commit") reference.commit(key, this.getTransfer(record.tx), lsn);
    else reference.unlock(key);
  }

  private *compareVote({ node, event, appended }: Step): Iterable<Mismatch> {
    for (const effect of event.effects) {
      if (effect.kind !== "send" || effect.message.type !== "Vote") continue;
      const { tx, vote } = effect.message;
      const reason = vote === "no" ? effect.message.reason : undefined;
      // A repeated vote comes from the log, and no longer depends on the accounts.
      const isLoggedNow = appended.some((record) => "tx" in record);
      if (!isLoggedNow && (vote === "yes" || reason === "refused")) continue;
      const isWorkPrepared = this.work !== undefined && !hasFailedWork(event);
      const obstacles = this.memory.listObstacles(this.getTransfer(tx), isWorkPrepared);
      const expected = obstacles.find((one) => one === reason) ?? obstacles[0] ?? "none";
      yield* listMismatches(`vote of ${node} on ${toKey(tx)}`, {
        obstacle: [reason ?? "none", expected],
      });
    }
  }

  /** A store computes its reply at once, but must hold it back until the balance is durable. */
  private *compareReply({ node, event, before }: Step, command: Command): Iterable<Mismatch> {
    if (command.type === "open")
      this.memory.open(command.account, command.amount, lastLsn(before.disk) + 1);
    const { type, amount, after = 0 } = this.predictReply(command);
    const reply = event.effects.find((effect) => effect.kind === "reply");
    yield* listMismatches(`reply of ${node} to ${command.type}`, {
      type: [reply?.result.type, type],
      amount: [reply?.result.type === "balance" ? reply.result.amount : undefined, amount],
      isDurable: [Math.max(reply?.after ?? 0, before.disk.lsn) >= after, true],
    });
  }

  private predictReply(command: Command): { type: Result["type"]; amount?: number; after?: Lsn } {
    const account = "account" in command ? this.memory.accounts.get(command.account) : undefined;
    if (account === undefined) return { type: "refused" };
    const { opened, balance, lock, changedAt: after } = account;
    if (command.type === "open")
      return command.amount === opened ? { type: "opened", after } : { type: "refused" };
    return lock === null ? { type: "balance", amount: balance, after } : { type: "locked" };
  }
}

/** If a resource manager fails to prepare, its adapter passes the Prepare on with null as the work. */
const hasFailedWork = ({ action, args }: Step["event"]): boolean =>
  action === "deliver" &&
  args.message.type === "Prepare" &&
  args.message.operations.some((operation) => "work" in operation && operation.work === null);

/** A checkpoint has no locks, because a restart derives them from the prepared transactions. */
const compareAccounts = (
  owner: string,
  stored: ReadonlyMap<string, StoredAccount>,
  { accounts }: ReferenceAccounts,
): Mismatch[] => {
  const mismatches: Mismatch[] = [];
  const compare = (name: string, field: string, implementation: unknown, spec: unknown): void => {
    if (implementation !== spec)
      mismatches.push({ field: `${owner}.accounts[${name}].${field}`, implementation, spec });
  };
  const compareAccount = (actual: StoredAccount | undefined, name: string): void => {
    const expected = accounts.get(name);
    compare(name, "opened", actual?.opened, expected?.opened);
    compare(name, "balance", actual?.balance, expected?.balance);
    if (actual?.lock !== undefined) compare(name, "lock", actual.lock, expected?.lock);
  };
  stored.forEach(compareAccount);
  for (const name of accounts.keys()) if (!stored.has(name)) compareAccount(undefined, name);
  return mismatches;
};
