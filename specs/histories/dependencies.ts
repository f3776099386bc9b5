/**
 * The dependency graph of a history's committed transactions. An edge means that `from` precedes `to` in every serial order
 * that explains the reads and writes.
 *
 * Source: Adya, "Weak Consistency: A Generalized Theory and Optimistic Implementations for Distributed Transactions", MIT, 1999,
 *         chapter 3.
 */

/** The version of a key that a transaction read. */
export interface VersionRead<T, K> {
  readonly key: K;
  /** The transaction that wrote it; null for the initial version. */
  readonly from: T | null;
  /** True if it was read by a predicate scan, not by key. A row that does not exist yet has its initial version. */
  readonly scanned?: boolean;
}

export interface Committed<T, K> {
  readonly id: T;
  /** The transaction's reads, except of its own writes. A key appears twice if two versions of it were read. */
  readonly reads: readonly VersionRead<T, K>[];
  /** The transactions that had committed before it began. */
  readonly after: ReadonlySet<T>;
}

export interface TransactionHistory<T, K> {
  readonly committed: readonly Committed<T, K>[];
  readonly aborted: ReadonlySet<T>;
  /** The committed transactions that wrote a key, in the order of their versions. */
  readonly versions: ReadonlyMap<K, readonly T[]>;
  /** The name of a transaction in an explanation. */
  readonly nameOf: (id: T) => string;
}

export interface Dependency<T, K> {
  /**
   * The type of the edge. ww: `to` overwrote a write of `from`. wr: `to` read a write of `from`. rw: `to` overwrote a version
   * that `from` read. time: `from` ended before `to` began.
   */
  readonly kind: "ww" | "wr" | "rw" | "time";
  readonly from: T;
  readonly to: T;
  readonly key?: K;
  readonly scanned?: boolean;
}

export const dependenciesOf = <T, K>({ committed, versions }: TransactionHistory<T, K>): Dependency<T, K>[] => {
  const found: Dependency<T, K>[] = [];
  const add = (dependency: Dependency<T, K>) => {
    if (dependency.from !== dependency.to) found.push(dependency);
  };
  for (const [key, writers] of versions) {
    writers.forEach((from, i) => {
      for (const to of writers.slice(i + 1)) add({ kind: "ww", from, to, key });
    });
  }
  for (const { id, reads } of committed) {
    for (const { key, from, scanned = false } of reads) {
      const writers = versions.get(key) ?? [];
      const version = from === null ? -1 : writers.indexOf(from);
      if (from !== null && version === -1) continue; // Its writer has not committed, and has no place in the order yet.
      if (from !== null) add({ kind: "wr", from, to: id, key, scanned });
      for (const to of writers.slice(version + 1)) add({ kind: "rw", from: id, to, key, scanned });
    }
  }
  return found;
};

/** Returns the real-time edges. Strict serializability is the only level that uses them. */
export const timeBetween = <T, K>({ committed }: TransactionHistory<T, K>): Dependency<T, K>[] =>
  committed.flatMap(({ id, after }) => [...after].map((earlier) => ({ kind: "time" as const, from: earlier, to: id })));
