// Snapshot isolation as KVsnap.tla of tlaplus/Examples models it (Demirbas): each transaction reads and writes any keys, and a
// transaction that has missed a write to its keys does not commit.
import {
  boolean,
  ids,
  instance,
  mapOf,
  oneOf,
  optional,
  record,
  setOf,
  spec,
  subsets,
} from "../../../specs/language/index.ts";

const keyValueStore = ({ keys, transactions }: { keys: number; transactions: number }) => {
  const Key = ids("key", keys);
  const Txn = ids("txn", transactions);
  const Keys = subsets(Key).filter((some) => some.length > 0);
  /** A value is the id of the transaction that wrote it. */
  const Value = optional(Txn);

  return spec({
    name: "key-value-store",
    state: {
      store: mapOf(Key, Value),
      txn: mapOf(
        Txn,
        record({
          next: oneOf("start", "read", "update", "commit", "done"),
          open: boolean,
          reads: setOf(Key),
          writes: setOf(Key),
          snapshot: mapOf(Key, Value),
          /** The values that the transaction has read. */
          found: mapOf(Key, Value),
          /** The keys that others have written since it began. */
          missed: setOf(Key),
        }),
      ),
    },
    init: {
      store: null,
      txn: {
        next: "start",
        open: false,
        reads: [],
        writes: [],
        snapshot: null,
        found: null,
        missed: [],
      },
    },
    actions: {
      start: {
        params: { t: Txn, reads: Keys, writes: Keys },
        guard: (s, { t }) => s.txn[t].next === "start",
        effect: (s, { t, reads, writes }) => {
          s.txn[t].next = "read";
          s.txn[t].open = true;
          for (const key of Key) s.txn[t].snapshot[key] = s.store[key];
          s.txn[t].reads.assign(reads);
          s.txn[t].writes.assign(writes);
        },
      },
      read: {
        params: { t: Txn },
        guard: (s, { t }) => s.txn[t].next === "read",
        effect: (s, { t }) => {
          s.txn[t].next = "update";
          for (const key of s.txn[t].reads) s.txn[t].found[key] = s.txn[t].snapshot[key];
        },
      },
      update: {
        params: { t: Txn },
        guard: (s, { t }) => s.txn[t].next === "update",
        effect: (s, { t }) => {
          s.txn[t].next = "commit";
          for (const key of s.txn[t].writes) s.txn[t].snapshot[key] = t;
        },
      },
      commit: {
        params: { t: Txn },
        guard: (s, { t }) => s.txn[t].next === "commit",
        effect: (s, { t }) => {
          s.txn[t].next = "done";
          if (s.txn[t].writes.some((key) => s.txn[t].missed.has(key))) return;
          s.txn[t].open = false;
          for (const key of s.txn[t].writes) {
            s.store[key] = t;
            for (const other of Txn) if (s.txn[other].open) s.txn[other].missed.add(key);
          }
        },
      },
    },
    witnesses: { allDone: (s) => Txn.every((t) => s.txn[t].next === "done") },
    terminal: (s) => Txn.every((t) => s.txn[t].next === "done"),
    symmetric: [Txn],
  });
};

export const twoKeys = instance(keyValueStore, { keys: 2, transactions: 3 });
