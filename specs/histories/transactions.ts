import {
  type Domain,
  ghost,
  listOf,
  mapOf,
  oneOf,
  optional,
  type Read,
  record,
  setOf,
  tuple,
  type Write,
} from "../language/index.ts";
import type { TransactionHistory } from "./dependencies.ts";

interface Kinds<T, K> {
  readonly transactions: Domain<T>;
  readonly keys: Domain<K>;
}

/** A key, the transaction that wrote the version read, and whether it was read by key or by a scan. */
type Found<T, K> = readonly [K, T | null, "read" | "scan"];
interface FoundSet<T, K> extends Iterable<Found<T, K>> {
  add(found: Found<T, K>): void;
  clear(): void;
}
interface TxnSet<T> extends Iterable<T> {
  add(t: T): void;
  has(t: T): boolean;
  assign(all: Iterable<T>): void;
}
/** A structural type for the history. The language's own types cannot be resolved while T and K are generic. */
interface Open<T extends PropertyKey, K extends PropertyKey> {
  readonly committed: TxnSet<T>;
  readonly aborted: TxnSet<T>;
  readonly reads: Record<T, FoundSet<T, K>>;
  readonly after: Record<T, TxnSet<T>>;
  readonly versions: Record<K, T[]>;
}

/**
 * Defines the transaction history that a spec keeps for its properties: a ghost type, its initial value, and functions to use
 * it. A stored value is the id of the transaction that wrote it, so each read identifies the version that it saw.
 */
export const transactionsOf = <T extends PropertyKey, K extends PropertyKey>({ transactions, keys }: Kinds<T, K>) => {
  const fields = {
    committed: setOf(transactions),
    aborted: setOf(transactions),
    /** The versions that each transaction read by key or by a scan, except its own writes. */
    reads: mapOf(transactions, setOf(tuple(keys, optional(transactions), oneOf("read", "scan")))),
    /**
     * The transactions that had committed when each one began. Empty if the spec never calls `begin`, which ignores real time.
     */
    after: mapOf(transactions, setOf(transactions)),
    /** The writers of each key, oldest version first. */
    versions: mapOf(keys, listOf(transactions, { atMost: transactions.size })),
  };
  const type = ghost(fields);
  type Draft = Write<{ of: typeof type }>["of"];
  type History = Read<{ of: typeof type }>["of"];
  const open = (history: Draft | History) => history as unknown as Open<T, K>;

  return {
    type,
    /** The same type as ordinary state, for a spec whose guards also read the history. */
    visible: record(fields),
    empty: { committed: [], aborted: [], reads: [], after: [], versions: [] } as never,

    begin(history: Draft, t: T): void {
      open(history).after[t].assign(open(history).committed);
    },

    /**
     * Records a read of the version that `from` wrote, or of the initial one. Reads of a transaction's own writes are ignored.
     */
    read(history: Draft, t: T, key: K, from: T | null): void {
      if (from !== t) open(history).reads[t].add([key, from, "read"]);
    },

    /** Like `read`, but for a scan. A row that does not exist is read in its initial version. */
    scan(history: Draft, t: T, key: K, from: T | null): void {
      if (from !== t) open(history).reads[t].add([key, from, "scan"]);
    },

    /** Records a write as the newest version of the key, or as the version just before that of `next`. */
    write(history: Draft, t: T, key: K, next?: T): void {
      const { versions } = open(history);
      const place = next === undefined ? versions[key].length : versions[key].indexOf(next);
      if (!versions[key].includes(t)) versions[key].splice(place, 0, t);
    },

    commit(history: Draft, t: T): void {
      open(history).committed.add(t);
    },

    /** Records an abort, and discards the transaction's reads and writes. */
    abort(history: Draft, t: T): void {
      const { aborted, reads, after, versions } = open(history);
      aborted.add(t);
      reads[t].clear();
      after[t].assign([]);
      for (const key of keys.values) versions[key] = versions[key].filter((other) => other !== t);
    },

    /**
     * Returns the history in the form that isolation levels check, optionally as if one more transaction committed or aborted.
     */
    of(history: History, next: { readonly commits?: T; readonly aborts?: T } = {}): TransactionHistory<T, K> {
      const { reads, after, versions } = open(history);
      const committed = transactions.values.filter((t) => open(history).committed.has(t) || t === next.commits);
      return {
        committed: committed.map((id) => ({
          id,
          reads: [...reads[id]].map(([key, from, how]) => ({ key, from, scanned: how === "scan" })),
          after: new Set(after[id]),
        })),
        aborted: new Set(transactions.values.filter((t) => open(history).aborted.has(t) || t === next.aborts)),
        versions: new Map(keys.values.map((key) => [key, versions[key].filter((t) => committed.includes(t))])),
        nameOf: transactions.nameOf,
      };
    },
  };
};
