/**
 * A lock manager for strict two-phase locking, with shared and exclusive locks on keys and on spans
 * of keys. Requests that cannot be granted are queued. A deadlock shows as a cycle in the wait-for
 * graph, which may be combined from several sites.
 *
 * A lock on a span also covers keys that do not exist yet, which prevents phantoms.
 *
 * Source: Eswaran, Gray, Lorie and Traiger, "The Notions of Consistency and Predicate Locks in a
 *         Database System", CACM 19(11), 1976; Knapp, "Deadlock Detection in Distributed
 *         Databases", ACM Computing Surveys 19(4), 1987, for the graph.
 * Spec:   specs/transactions/two-phase-locking/two-phase-locking.ts, and
 *         specs/transactions/deadlock-detection/deadlock-detection.ts with a central detector.
 */

/** A range of keys. */
export interface Span {
  /** The first key. */
  readonly from: string;
  /** The end, exclusive, or null for no end. */
  readonly until: string | null;
}

/** A granted or queued lock on a span of keys. */
export interface Lock extends Span {
  /** The name of the transaction that requested the lock. */
  readonly transaction: string;
  /** True for an exclusive (write) lock, and false for a shared (read) lock. */
  readonly isExclusive: boolean;
  /** False while the request is queued. */
  isGranted: boolean;
}

/**
 * All locks. Conflicting requests are granted in the order of this list. It is plain JSON that is
 * edited in place, so a replicated state machine can hold it.
 */
export type LockTable = Lock[];

/** An edge of the wait-for graph. */
export interface Wait {
  /** The transaction that waits. */
  readonly from: string;
  /** The transaction that it waits for. */
  readonly to: string;
}

/** Returns the span that contains only this key. */
export const onKey = (key: string): Span => ({ from: key, until: `${key}\0` });

const endsAfter = (until: string | null, key: string): boolean => until === null || key < until;

export const overlap = (a: Span, b: Span): boolean =>
  endsAfter(a.until, b.from) && endsAfter(b.until, a.from);

const covers = (outer: Span, inner: Span): boolean =>
  outer.from <= inner.from &&
  (outer.until === null || (inner.until !== null && inner.until <= outer.until));

const conflicts = (a: Lock, b: Lock): boolean =>
  a.transaction !== b.transaction && (a.isExclusive || b.isExclusive) && overlap(a, b);

/** Returns the conflicting locks that are granted, or queued ahead of this one. */
const findBlockers = (locks: LockTable, lock: Lock): Lock[] => {
  const position = locks.indexOf(lock);
  return locks.filter((other, i) => (other.isGranted || i < position) && conflicts(other, lock));
};

const grantWaiting = (locks: LockTable): void => {
  for (const lock of locks)
    if (!lock.isGranted && findBlockers(locks, lock).length === 0) lock.isGranted = true;
};

/**
 * Requests a lock, and returns whether it is granted. If not, the request is queued: call again
 * after other transactions have released their locks.
 */
const acquire = (
  locks: LockTable,
  transaction: string,
  span: Span,
  isExclusive: boolean,
): boolean => {
  const own = locks.filter((lock) => lock.transaction === transaction);
  const covering = own.filter((lock) => covers(lock, span) && (lock.isExclusive || !isExclusive));
  if (covering.length > 0) return covering.some(({ isGranted }) => isGranted);
  const lock = { transaction, from: span.from, until: span.until, isExclusive, isGranted: false };
  // A holder of part of the span jumps the queue, or it would wait for those that wait for it.
  const holdsPart = own.some((held) => held.isGranted && overlap(held, lock));
  const insertAt = holdsPart ? locks.findIndex(({ isGranted }) => !isGranted) : -1;
  locks.splice(insertAt === -1 ? locks.length : insertAt, 0, lock);
  // Read the lock back, because a table that is a draft stores a copy.
  const stored = locks[insertAt === -1 ? locks.length - 1 : insertAt];
  stored.isGranted = findBlockers(locks, stored).length === 0;
  return stored.isGranted;
};

/** Removes all granted and queued locks of a transaction that has ended. */
const release = (locks: LockTable, transaction: string): void => {
  const remaining = locks.filter((lock) => lock.transaction !== transaction);
  if (remaining.length === locks.length) return;
  locks.splice(0, locks.length, ...remaining);
  grantWaiting(locks);
};

/** Cancels a transaction's queued requests, and keeps its granted locks. */
const withdraw = (locks: LockTable, transaction: string): void => {
  locks.splice(
    0,
    locks.length,
    ...locks.filter((lock) => lock.isGranted || lock.transaction !== transaction),
  );
  grantWaiting(locks);
};

/** Returns the edges of the wait-for graph. */
const waits = (locks: LockTable): Wait[] =>
  locks
    .filter(({ isGranted }) => !isGranted)
    .flatMap((lock) =>
      [...new Set(findBlockers(locks, lock).map(({ transaction }) => transaction))].map(
        (to) => [lock, to] as const,
      ),
    )
    .map(([{ transaction: from }, to]) => ({ from, to }));

/** Returns the shortest cycle through the transaction, starting with it, or [] if there is none. */
const deadlockOf = (graph: readonly Wait[], transaction: string): string[] => {
  const paths = [[transaction]];
  const seen = new Set<string>();
  for (const path of paths) {
    for (const { from, to } of graph) {
      if (from !== path[path.length - 1]) continue;
      if (to === transaction) return path;
      if (!seen.has(to)) paths.push([...path, to]);
      seen.add(to);
    }
  }
  return [];
};

/**
 * Picks the transaction to abort: the one with the greatest name. If names begin with the start
 * time, that is the youngest, which has the least to lose. Each transaction in a deadlock can
 * compute this on its own, and at least one finds that it is the victim.
 */
const victimOf = (deadlock: readonly string[]): string | undefined => [...deadlock].sort().at(-1);

/** Shared and exclusive locks with queueing and deadlock detection, on a `LockTable`. */
export const lockManager = { acquire, release, withdraw, waits, deadlockOf, victimOf } as const;
