/**
 * A lock manager: shared and exclusive locks on keys and on spans of keys, for strict two-phase locking. Whoever cannot have a lock
 * waits in line. Transactions can wait for one another in a circle: the graph of who waits for whom shows it, also when it is put
 * together from several sites.
 *
 * The table is plain JSON that the functions edit in place, so that a replicated state machine can hold it. A lock on a span also
 * excludes keys that do not exist yet, which is what keeps phantoms out.
 *
 * Source: Eswaran, Gray, Lorie and Traiger, "The Notions of Consistency and Predicate Locks in a Database System", CACM 19(11), 1976;
 *         Knapp, "Deadlock Detection in Distributed Databases", ACM Computing Surveys 19(4), 1987, for the graph.
 * Spec:   specs/transactions/two-phase-locking.ts and specs/transactions/deadlock-detection.ts, with a centre.
 */

/** The keys from `from` up to `until`, which is not one of them. Without it, all keys from there on. */
export interface Span {
  readonly from: string;
  readonly until: string | null;
}

export interface Lock extends Span {
  readonly transaction: string;
  readonly isExclusive: boolean;
  isGranted: boolean;
}

/** Those that wait are served in this order, unless they do not concern each other. */
export type LockTable = Lock[];

/** One transaction waits until another has ended. */
export interface Wait {
  readonly from: string;
  readonly to: string;
}

export const onKey = (key: string): Span => ({ from: key, until: `${key}\0` });

const endsAfter = (until: string | null, key: string): boolean => until === null || key < until;

export const overlap = (one: Span, other: Span): boolean =>
  endsAfter(one.until, other.from) && endsAfter(other.until, one.from);

const covers = (one: Span, other: Span): boolean =>
  one.from <= other.from &&
  (one.until === null || (other.until !== null && other.until <= one.until));

const conflicts = (one: Lock, other: Lock): boolean =>
  one.transaction !== other.transaction &&
  (one.isExclusive || other.isExclusive) &&
  overlap(one, other);

/** Locks that have to go first: those that are granted, and those that wait in front. */
const findBlockers = (locks: LockTable, lock: Lock): Lock[] => {
  const place = locks.indexOf(lock);
  return locks.filter((other, i) => (other.isGranted || i < place) && conflicts(other, lock));
};

const grantWaiting = (locks: LockTable): void => {
  for (const lock of locks)
    if (!lock.isGranted && findBlockers(locks, lock).length === 0) lock.isGranted = true;
};

/**
 * Whether the transaction has the lock now. If not, it stands in line and can ask again: the answer changes once others have
 * released theirs.
 */
const acquire = (
  locks: LockTable,
  transaction: string,
  span: Span,
  isExclusive: boolean,
): boolean => {
  const own = locks.filter((lock) => lock.transaction === transaction);
  const enough = own.filter((lock) => covers(lock, span) && (lock.isExclusive || !isExclusive));
  if (enough.length > 0) return enough.some(({ isGranted }) => isGranted);
  const lock = { transaction, from: span.from, until: span.until, isExclusive, isGranted: false };
  // Whoever holds a part goes before those who wait for it: behind them it would wait for itself.
  const holdsPart = own.some((one) => one.isGranted && overlap(one, lock));
  const line = holdsPart ? locks.findIndex(({ isGranted }) => !isGranted) : -1;
  locks.splice(line === -1 ? locks.length : line, 0, lock);
  // Read back, since a table that is a draft holds a copy.
  const stored = locks[line === -1 ? locks.length - 1 : line];
  stored.isGranted = findBlockers(locks, stored).length === 0;
  return stored.isGranted;
};

/** The transaction has ended: all its locks go to those who wait, and it waits for nothing. */
const release = (locks: LockTable, transaction: string): void => {
  const left = locks.filter((lock) => lock.transaction !== transaction);
  if (left.length === locks.length) return;
  locks.splice(0, locks.length, ...left);
  grantWaiting(locks);
};

/** The transaction waits no more, and keeps the locks that it has. */
const withdraw = (locks: LockTable, transaction: string): void => {
  locks.splice(
    0,
    locks.length,
    ...locks.filter((lock) => lock.isGranted || lock.transaction !== transaction),
  );
  grantWaiting(locks);
};

/** The graph of who waits for whom. */
const waits = (locks: LockTable): Wait[] =>
  locks
    .filter(({ isGranted }) => !isGranted)
    .flatMap((lock) =>
      [...new Set(findBlockers(locks, lock).map(({ transaction }) => transaction))].map(
        (to) => [lock, to] as const,
      ),
    )
    .map(([{ transaction: from }, to]) => ({ from, to }));

/** The shortest circle of transactions that wait for one another and include this one, which comes first. Empty if there is none. */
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
 * Whom to abort: the one whose name is the greatest. Where names begin with the time of the transaction's start, that is the youngest,
 * which has the least to lose. Each transaction of a deadlock can find this out for itself, and at least one finds that it is the victim.
 */
const victimOf = (deadlock: readonly string[]): string | undefined => [...deadlock].sort().at(-1);

export const lockManager = { acquire, release, withdraw, waits, deadlockOf, victimOf } as const;
