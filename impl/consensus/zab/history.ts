// The history of transactions. Its beginning is dropped once it is delivered: then the state machine stands for it.

import type { PendingRequest } from "../../kit/log/forwarding.ts";
import { type Ballot, isBefore, isSame, ZERO_BALLOT } from "../ballot.ts";

/** Transactions are named by their epoch and their place in the history, from 1. No two leaders have the same epoch. */
export interface Transaction extends PendingRequest {
  readonly epoch: Ballot;
}

/** The last transaction of an epoch, at least so far. */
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
  most = transactions.length,
): Transaction[] => transactions.slice(at - base.at, at - base.at + most);

/** Whatever followed the first `after` transactions is gone. */
export const putAfter = (
  history: History,
  after: number,
  transactions: readonly Transaction[],
): void => {
  history.transactions.length = Math.max(0, after - history.base.at);
  for (const one of transactions) history.transactions.push(one);
};

export const dropUpTo = (history: History, at: number): void => {
  const base = { epoch: epochAt(history, at), at };
  history.transactions = transactionsAfter(history, at);
  history.base = base;
};

/** The last transaction of each epoch that is still there. */
export const epochEnds = (history: History): Zxid[] => {
  const ends = [history.base];
  history.transactions.forEach(({ epoch }, i) => {
    if (isSame(epoch, ends[ends.length - 1].epoch)) ends.pop();
    ends.push({ epoch, at: history.base.at + i + 1 });
  });
  return ends;
};

/** How far two histories are the same. Where both have a transaction, they have the same ones before it. */
export const commonPrefixLength = (one: readonly Zxid[], other: readonly Zxid[]): number => {
  for (const { epoch, at } of [...other].reverse()) {
    const same = one.find((end) => isSame(end.epoch, epoch));
    if (same !== undefined) return Math.min(at, same.at);
  }
  return 0;
};

/** How recent a history is: first by the latest leader whose history it is, then by its end. */
export interface Recency {
  readonly currentEpoch: Ballot;
  readonly last: Zxid;
}

export const isMoreRecent = (one: Recency, other: Recency): boolean => {
  if (!isSame(one.currentEpoch, other.currentEpoch))
    return isBefore(other.currentEpoch, one.currentEpoch);
  if (!isSame(one.last.epoch, other.last.epoch)) return isBefore(other.last.epoch, one.last.epoch);
  return one.last.at > other.last.at;
};
