// A reference model of one store's accounts. It computes balances and locks from the transfers as
// clients sent them, and shares no code with the store.
import type { Lsn, NodeId } from "../../../runtime/core.ts";
import type { AbortReason, TransactionCommand, Transfer, WorkCommand } from "../schema.ts";

export type RequestedTransfer = Transfer | TransactionCommand | WorkCommand;

interface ReferenceAccount {
  readonly opened: number;
  balance: number;
  /** The transaction that holds the lock. */
  lock: string | null;
  /** The log position of the last change of the balance. */
  changedAt: Lsn;
}

export class ReferenceAccounts {
  readonly accounts: Map<string, ReferenceAccount>;
  private readonly store: NodeId;

  constructor(store: NodeId, accounts = new Map<string, ReferenceAccount>()) {
    this.store = store;
    this.accounts = accounts;
  }

  copy(): ReferenceAccounts {
    return new ReferenceAccounts(this.store, structuredClone(this.accounts));
  }

  open(name: string, amount: number, lsn: Lsn): void {
    if (this.accounts.has(name)) return;
    this.accounts.set(name, { opened: amount, balance: amount, lock: null, changedAt: lsn });
  }

  /** Lists every reason for which the store must vote against a transfer now. */
  listObstacles(transfer: RequestedTransfer, isWorkPrepared: boolean): AbortReason[] {
    const { work = [] } = transfer;
    const provided = transfer.type === "work" ? [] : (transfer.provided ?? []);
    const obstacles: AbortReason[] = isWorkPrepared
      ? []
      : this.selectOwn(work).map(() => "refused");
    for (const [name, change] of this.sumChanges(transfer)) {
      const account = this.accounts.get(name);
      const conditions = this.selectOwn(provided).filter((one) => one.account === name);
      const minimum = Math.max(0, ...conditions.map(({ atLeast }) => atLeast));
      if (account === undefined) obstacles.push("unknown account");
      else if (account.lock !== null) obstacles.push("locked");
      else if (account.balance + change < minimum) obstacles.push("insufficient funds");
      else if (account.balance + change > Number.MAX_SAFE_INTEGER) obstacles.push("too much");
    }
    return obstacles;
  }

  prepare(transaction: string, transfer: RequestedTransfer): void {
    const changes = this.sumChanges(transfer);
    for (const [name, account] of this.accounts) if (changes.has(name)) account.lock = transaction;
  }

  commit(transaction: string, transfer: RequestedTransfer, lsn: Lsn): void {
    const changes = this.sumChanges(transfer);
    for (const [name, account] of this.accounts) {
      if (account.lock !== transaction) continue;
      account.balance += changes.get(name) ?? 0;
      account.changedAt = lsn;
    }
    this.unlock(transaction);
  }

  unlock(transaction: string): void {
    for (const account of this.accounts.values())
      if (account.lock === transaction) account.lock = null;
  }

  /** Returns the net change of each account that the transfer names at this store. */
  private sumChanges(transfer: RequestedTransfer): Map<string, number> {
    if (transfer.type === "work") return new Map();
    const { from, to, amount, also = [], provided = [] } = transfer;
    const credits = [{ ...to, amount }, ...also];
    const debits = credits.map((credit) => ({ ...from, amount: -credit.amount }));
    const reads = provided.map((condition) => ({ ...condition, amount: 0 }));
    const changes = new Map<string, number>();
    for (const entry of this.selectOwn([...credits, ...debits, ...reads]))
      changes.set(entry.account, (changes.get(entry.account) ?? 0) + entry.amount);
    return changes;
  }

  private selectOwn<T extends { readonly store: NodeId }>(items: readonly T[]): T[] {
    return items.filter(({ store }) => store === this.store);
  }
}
