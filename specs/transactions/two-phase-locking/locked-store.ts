// A key-value store with shared and exclusive locks, which records the transaction history.
import { transactionsOf } from "../../histories/transactions.ts";
import { type Domain, listOf, mapOf, optional, type Read, record, setOf, type Write } from "../../language/index.ts";
import type { Txn } from "../programs.ts";

export const lockedStore = (Txn: Domain<Txn>, Key: Domain<string>) => {
  const transactions = transactionsOf({ transactions: Txn, keys: Key });

  const state = {
    lock: mapOf(Key, record({ shared: setOf(Txn), exclusive: optional(Txn) })),
    /** The writers of each key, latest last. An abort removes the transaction's own writes. */
    store: mapOf(Key, listOf(Txn, { atMost: Txn.size })),
    history: transactions.type,
  };
  type Locks = Pick<Read<typeof state>, "lock">;
  type Draft = Write<typeof state>;

  const canShare = (s: Locks, t: Txn, key: string) => s.lock[key].exclusive === null || s.lock[key].exclusive === t;

  return {
    transactions,
    state,
    init: { lock: { shared: [], exclusive: null }, store: [], history: transactions.empty },

    canShare,
    canExclude: (s: Locks, t: Txn, key: string) => canShare(s, t, key) && s.lock[key].shared.every((other) => other === t),

    /** Takes the shared lock, and reads the latest write. */
    read: (s: Draft, t: Txn, key: string) => {
      s.lock[key].shared.add(t);
      transactions.read(s.history, t, key, s.store[key].at(-1) ?? null);
    },

    /** Takes the exclusive lock, and writes. */
    write: (s: Draft, t: Txn, key: string) => {
      s.lock[key].exclusive = t;
      if (s.store[key].at(-1) !== t) s.store[key].push(t);
      transactions.write(s.history, t, key);
    },

    undo: (s: Draft, t: Txn, key: string) => {
      s.store[key] = s.store[key].filter((writer) => writer !== t);
    },

    release: (s: Draft, t: Txn, key: string) => {
      s.lock[key].shared.remove(t);
      if (s.lock[key].exclusive === t) s.lock[key].exclusive = null;
    },
  };
};
