/**
 * The lock manager of lock-manager.ts with indexes, for tables of any size. It grants the same
 * locks, but an operation visits only the locks that overlap its span.
 *
 * Spec: specs/transactions/two-phase-locking/two-phase-locking.ts
 */
import type { Lock, LockTable, Span, Wait } from "./lock-manager.ts";
import { type NumberedSpan, SpanTree } from "./span-tree.ts";

/** Queued locks are granted in the order of their ids. A lock that jumps the queue has a negative one. */
type IndexedLock = Lock & NumberedSpan;

const toSortedNames = (locks: readonly Lock[]): string[] =>
  [...new Set(locks.map(({ transaction }) => transaction))].sort();

const blocks = (other: IndexedLock, lock: IndexedLock): boolean =>
  other.transaction !== lock.transaction && (other.isGranted || other.id < lock.id);

const addToGroup = <T>(groups: Map<string, Set<T>>, name: string, member: T): void => {
  groups.set(name, (groups.get(name) ?? new Set()).add(member));
};

export class IndexedLocks {
  readonly #shared = new SpanTree<IndexedLock>();
  readonly #exclusive = new SpanTree<IndexedLock>();
  readonly #queued = new SpanTree<IndexedLock>();
  readonly #byTransaction = new Map<string, Set<IndexedLock>>();
  readonly #queuedByTransaction = new Map<string, Set<IndexedLock>>();
  #lastId = 0;

  constructor(table: LockTable = []) {
    this.restore(table);
  }

  /** Adds the next locks of a plain table, granted or queued as they are there. */
  restore(table: LockTable): void {
    for (const lock of table) this.#add({ ...lock, id: ++this.#lastId });
  }

  /** Returns the plain table: the granted locks by transaction, and then the queue. */
  toTable(): LockTable {
    const all = [...this.#byTransaction.keys()]
      .sort()
      .flatMap((name) => [...(this.#byTransaction.get(name) ?? [])]);
    // The order must not depend on the ids, which change when the table is loaded again.
    const granted = all
      .filter(({ isGranted }) => isGranted)
      .map((lock) => [JSON.stringify([lock.from, lock.until, lock.isExclusive]), lock] as const)
      .sort(([a], [b]) => Number(a > b) - Number(a < b))
      .map(([, lock]) => lock);
    const queue = all.filter(({ isGranted }) => !isGranted).sort((a, b) => a.id - b.id);
    return [...granted, ...queue].map(({ transaction, from, until, isExclusive, isGranted }) => ({
      transaction,
      from,
      until,
      isExclusive,
      isGranted,
    }));
  }

  /** Requests a lock, and returns whether it is granted. If not, the request is queued. */
  acquire(transaction: string, span: Span, isExclusive: boolean): boolean {
    const isOwn = (lock: Lock): boolean => lock.transaction === transaction;
    const isHeld = (lock: Lock): boolean => isOwn(lock) && lock.isGranted;
    const isCoveredBy = (test: (lock: Lock) => boolean): boolean =>
      this.#exclusive.someCovering(span, test) ||
      (!isExclusive && this.#shared.someCovering(span, test));
    const hasLocks = this.#byTransaction.has(transaction);
    if (hasLocks && isCoveredBy(isOwn)) return isCoveredBy(isHeld);
    // A holder of part of the span jumps the queue, or it would wait for those that wait for it.
    const holdsPart =
      hasLocks &&
      (this.#shared.someOverlapping(span, isHeld) || this.#exclusive.someOverlapping(span, isHeld));
    const id = holdsPart ? -++this.#lastId : ++this.#lastId;
    const { from, until } = span;
    const lock = { transaction, from, until, isExclusive, isGranted: false, id };
    lock.isGranted = !this.#isBlocked(lock);
    this.#add(lock);
    return lock.isGranted;
  }

  /** Removes all locks of a transaction, and grants the queued ones that they blocked. */
  release(transaction: string): void {
    const own = this.#byTransaction.get(transaction) ?? [];
    this.#byTransaction.delete(transaction);
    for (const lock of own) {
      (lock.isExclusive ? this.#exclusive : this.#shared).delete(lock);
      if (!lock.isGranted) this.#dequeue(lock);
    }
    if (this.#queuedByTransaction.size === 0) return;
    const affected = new Set([...own].flatMap((lock) => this.#queued.listOverlapping(lock)));
    // The order does not matter: a lock that can be granted conflicts with none queued before it.
    for (const lock of affected) {
      if (this.#isBlocked(lock)) continue;
      lock.isGranted = true;
      this.#dequeue(lock);
    }
  }

  isWaiting(transaction: string): boolean {
    return this.#queuedByTransaction.has(transaction);
  }

  /** Returns the transactions that have a queued request. */
  listWaiting(): string[] {
    return [...this.#queuedByTransaction.keys()].sort();
  }

  /** Whether the transaction has been granted a lock, optionally one that passes a test. */
  holds(transaction: string, test: (span: Span) => boolean = () => true): boolean {
    for (const lock of this.#byTransaction.get(transaction) ?? [])
      if (lock.isGranted && test(lock)) return true;
    return false;
  }

  /** Returns the transactions that this one waits for: first the holders, and then the queue. */
  listBlockers(transaction: string): string[] {
    const blockers = [...(this.#queuedByTransaction.get(transaction) ?? [])].flatMap((lock) =>
      this.#conflictingTrees(lock)
        .flatMap((tree) => tree.listOverlapping(lock))
        .filter((other) => blocks(other, lock)),
    );
    const holders = blockers.filter(({ isGranted }) => isGranted);
    return [...new Set([...toSortedNames(holders), ...toSortedNames(blockers)])];
  }

  /** Returns the span of a queued request of the transaction that `blocker` is in the way of. */
  findBlockedSpan(transaction: string, blocker: string): Span | undefined {
    for (const lock of this.#queuedByTransaction.get(transaction) ?? []) {
      const isInTheWay = (other: IndexedLock) =>
        other.transaction === blocker && blocks(other, lock);
      if (this.#conflictingTrees(lock).some((tree) => tree.someOverlapping(lock, isInTheWay)))
        return { from: lock.from, until: lock.until };
    }
    return undefined;
  }

  /** Returns the edges of the wait-for graph. */
  listWaits(): Wait[] {
    return this.listWaiting().flatMap((from) =>
      this.listBlockers(from).map((to) => ({ from, to })),
    );
  }

  /** Returns the transactions that hold an exclusive lock in the span. */
  listWriters(span: Span): string[] {
    return toSortedNames(this.#exclusive.listOverlapping(span).filter((lock) => lock.isGranted));
  }

  /** Returns the transactions that hold or await any lock in the span. */
  listUsers(span: Span): string[] {
    return toSortedNames([this.#shared, this.#exclusive].flatMap((t) => t.listOverlapping(span)));
  }

  #conflictingTrees({ isExclusive }: Lock): SpanTree<IndexedLock>[] {
    return isExclusive ? [this.#exclusive, this.#shared] : [this.#exclusive];
  }

  #isBlocked(lock: IndexedLock): boolean {
    return this.#conflictingTrees(lock).some((tree) =>
      tree.someOverlapping(lock, (other) => blocks(other, lock)),
    );
  }

  #add(lock: IndexedLock): void {
    (lock.isExclusive ? this.#exclusive : this.#shared).add(lock);
    addToGroup(this.#byTransaction, lock.transaction, lock);
    if (lock.isGranted) return;
    this.#queued.add(lock);
    addToGroup(this.#queuedByTransaction, lock.transaction, lock);
  }

  #dequeue(lock: IndexedLock): void {
    this.#queued.delete(lock);
    const queued = this.#queuedByTransaction.get(lock.transaction);
    queued?.delete(lock);
    if (queued?.size === 0) this.#queuedByTransaction.delete(lock.transaction);
  }
}
