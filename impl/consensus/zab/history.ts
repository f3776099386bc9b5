// The history: Zab's log of transactions. Positions (`at`) count from 1. A delivered prefix can be
// dropped, because the state machine then stands for it.

import type { PendingRequest } from "../../kit/log/forwarding.ts";
import { type Ballot, isBefore, isSame, ZERO_BALLOT } from "../ballot.ts";

/** A request with the epoch in which it was proposed. No two leaders share an epoch. */
export interface Transaction extends PendingRequest {
  readonly epoch: Ballot;
}

/** Identifies a transaction by its epoch and its position in the history. */
export interface Zxid {
  readonly epoch: Ballot;
  readonly at: number;
}

export interface History {
  /** The last transaction that was dropped. */
  base: Zxid;
  transactions: Transaction[];
}

export const emptyHistory = (): History => ({
  base: { epoch: ZERO_BALLOT, at: 0 },
  transactions: [],
});

export const epochAt = ({ base, transactions }: History, at: number): Ballot =>
  at === base.at ? base.epoch : transactions[at - base.at - 1].epoch;

export const lastZxid = (history: History): Zxid => {
  const at = history.base.at + history.transactions.length;
  return { epoch: epochAt(history, at), at };
};

export const transactionsAfter = (
  { base, transactions }: History,
  at: number,
  maxCount = transactions.length,
): Transaction[] => transactions.slice(at - base.at, at - base.at + maxCount);

/** Replaces everything after the first `after` transactions. */
export const putAfter = (
  history: History,
  after: number,
  transactions: readonly Transaction[],
): void => {
  history.transactions.length = Math.max(0, after - history.base.at);
  for (const transaction of transactions) history.transactions.push(transaction);
};

export const dropUpTo = (history: History, at: number): void => {
  const base = { epoch: epochAt(history, at), at };
  history.transactions = transactionsAfter(history, at);
  history.base = base;
};

/** Returns the id of the last transaction of each epoch that the history still holds. */
export const epochEnds = (history: History): Zxid[] => {
  const ends = [history.base];
  history.transactions.forEach(({ epoch }, i) => {
    if (isSame(epoch, ends[ends.length - 1].epoch)) ends.pop();
    ends.push({ epoch, at: history.base.at + i + 1 });
  });
  return ends;
};

/** Compares two `epochEnds`. Histories that share a transaction also share all before it. */
export const commonPrefixLength = (a: readonly Zxid[], b: readonly Zxid[]): number => {
  for (const { epoch, at } of [...b].reverse()) {
    const same = a.find((end) => isSame(end.epoch, epoch));
    if (same !== undefined) return Math.min(at, same.at);
  }
  return 0;
};

/** How recent a history is. The epoch of its latest leader counts first, then its last id. */
export interface Recency {
  readonly currentEpoch: Ballot;
  readonly last: Zxid;
}

export const isMoreRecent = (a: Recency, b: Recency): boolean => {
  if (!isSame(a.currentEpoch, b.currentEpoch)) return isBefore(b.currentEpoch, a.currentEpoch);
  if (!isSame(a.last.epoch, b.last.epoch)) return isBefore(b.last.epoch, a.last.epoch);
  return a.last.at > b.last.at;
};
