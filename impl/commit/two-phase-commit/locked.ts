// Transfers that have met a lock. Stores do not wait for locks, so that there is no deadlock: the transaction aborts, and the transfer
// is tried again a little later as another one. Its client hears of the last alone.
import type { Transfer } from "./messages.ts";
import { type CoordinatorNode, getRules } from "./node.ts";
import type { PendingRetry, Transaction } from "./state.ts";
import { type TransactionKey, toKey } from "./transaction-id.ts";

/** The longest time between two tries is so many times the shortest. */
const MAX_BACKOFF_FACTOR = 16;

/** The transaction without its clients, if these wait for another try. */
export const scheduleRetry = (node: CoordinatorNode, transaction: Transaction): Transaction => {
  const { config } = node;
  const { tx, transfer, askers, tries } = transaction;
  if (tries >= config.lockedTries) return transaction;
  const key = toKey(tx);
  putRetry(node, key, { transfer, askers, tries: tries + 1 });
  const [least, most] = config.milliseconds.locked;
  const times = Math.min(2 ** tries, MAX_BACKOFF_FACTOR);
  node.expireIn({ type: "locked", key }, [least * times, most * times]);
  return { ...transaction, askers: [] };
};

export const findRetry = (
  node: CoordinatorNode,
  transfer: Transfer,
): readonly [key: TransactionKey, waiting: PendingRetry] | undefined =>
  (Object.entries(node.state.waiting) as [TransactionKey, PendingRetry][]).find(([, waiting]) =>
    getRules(node).isSameTransfer(waiting.transfer, transfer),
  );

export const putRetry = (
  node: CoordinatorNode,
  key: TransactionKey,
  waiting: PendingRetry,
): void => {
  node.state.waiting[key] = waiting;
};

/** What waited is to be tried again now. */
export const takeRetry = (node: CoordinatorNode, key: TransactionKey): PendingRetry | undefined => {
  const waiting = node.state.waiting[key];
  delete node.state.waiting[key];
  return waiting;
};
