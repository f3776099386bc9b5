/**
 * Two-phase locking: a transaction takes shared locks to read and exclusive locks to write, and acquires no lock after it has
 * released one. The order in which transactions acquire their last lock is then a valid serial order.
 *
 * Strict two-phase locking holds every lock until the transaction ends, so no transaction reads a write that may still be
 * rolled back. With early release it can, and its commit is then not serializable: nothing here delays that commit or aborts
 * the reader too. Locking can deadlock: transactions wait for one another until one of them is aborted.
 *
 * A scan takes a predicate lock, which also covers rows that do not exist yet. If it locks only existing rows, a second scan
 * may find a new row, called a phantom.
 *
 * Source:     Eswaran, Gray, Lorie and Traiger, "The Notions of Consistency and Predicate Locks in a Database System", CACM 19(11),
 *             1976; Bernstein, Hadzilacos and Goodman, "Concurrency Control and Recovery in Database Systems", 1987, chapter 3.
 * Simplified: Each transaction runs a fixed list of operations, and acquires and uses a lock in one step. A value is the id of
 *             the transaction that wrote it. A transaction may abort at any time before it commits, which models user aborts,
 *             timeouts and deadlock victims.
 */
import { readCommitted, serializable, strictSerializable } from "../../histories/isolation.ts";
import { mapOf, oneOf, type Read, record, spec } from "../../language/index.ts";
import type { Txn } from "../programs.ts";
import { type Workload, workloadOf } from "../workload.ts";
import { lockedStore } from "./locked-store.ts";

export interface TwoPhaseLocking extends Workload {
  /** Locks may be released before the end, once the transaction needs no other lock. */
  readonly early?: boolean;
  /** Transactions may abort. */
  readonly aborts?: boolean;
  /** A scan locks only the rows that it finds, and not those that others could still insert. */
  readonly rowLocks?: boolean;
}

export const twoPhaseLocking = ({
  programs,
  alternatives,
  early = false,
  aborts = false,
  rowLocks = false,
}: TwoPhaseLocking) => {
  const workload = workloadOf({ programs, alternatives });
  const { Txn, Key, Done, next, rest } = workload;
  const store = lockedStore(Txn, Key);
  const { transactions, canShare, canExclude } = store;

  const state = {
    ...workload.state,
    txn: mapOf(Txn, record({ state: oneOf("running", "committed", "aborted"), done: Done })),
    ...store.state,
  };
  type State = Read<typeof state>;
  type Locks = Pick<State, "lock">;

  const holds = (s: Locks, t: Txn, key: string) => s.lock[key].exclusive === t || s.lock[key].shared.has(t);

  const nextIs = (s: Pick<State, "txn">, t: Txn, kind: "read" | "scan" | "write") =>
    s.txn[t].state === "running" && next(s, t)?.kind === kind;
  const nextKey = (s: Pick<State, "txn">, t: Txn) => next(s, t)!.keys[0];
  const isWaiting = (s: State, t: Txn) =>
    (nextIs(s, t, "read") && !canShare(s, t, nextKey(s, t))) || (nextIs(s, t, "write") && !canExclude(s, t, nextKey(s, t)));

  /** Returns the keys that a scan locks. */
  const scanned = (s: Pick<State, "txn" | "store">, t: Txn) =>
    next(s, t)!.keys.filter((key) => !rowLocks || s.store[key].length > 0);

  /** Returns whether the transaction holds every lock that it still needs. A shared lock is not enough for a write. */
  const needsNoLock = (s: Locks & Pick<State, "txn">, t: Txn) =>
    rest(s, t).every(({ kind, keys }) =>
      keys.every((key) => (kind === "write" ? s.lock[key].exclusive === t : holds(s, t, key))),
    );

  return spec({
    name: "two-phase-locking",

    state,

    init: workload.init({ txn: { state: "running", done: 0 }, ...store.init }),

    actions: {
      read: {
        params: { t: Txn },
        by: "t",
        guard: {
          next: (s, { t }) => nextIs(s, t, "read"),
          lockable: (s, { t }) => canShare(s, t, nextKey(s, t)),
        },
        effect: (s, { t }) => {
          const key = nextKey(s, t);
          if (s.txn[t].done === 0) transactions.begin(s.history, t);
          store.read(s, t, key);
          s.txn[t].done++;
        },
      },

      scan: {
        when: workload.allPrograms.some((program) => program.includes("s(")),
        params: { t: Txn },
        by: "t",
        guard: {
          next: (s, { t }) => nextIs(s, t, "scan"),
          lockable: (s, { t }) => scanned(s, t).every((key) => canShare(s, t, key)),
        },
        effect: (s, { t }) => {
          if (s.txn[t].done === 0) transactions.begin(s.history, t);
          for (const key of scanned(s, t)) s.lock[key].shared.add(t);
          for (const key of next(s, t)!.keys) transactions.scan(s.history, t, key, s.store[key].at(-1) ?? null);
          s.txn[t].done++;
        },
      },

      write: {
        params: { t: Txn },
        by: "t",
        guard: {
          next: (s, { t }) => nextIs(s, t, "write"),
          lockable: (s, { t }) => canExclude(s, t, nextKey(s, t)),
        },
        effect: (s, { t }) => {
          const key = nextKey(s, t);
          if (s.txn[t].done === 0) transactions.begin(s.history, t);
          store.write(s, t, key);
          s.txn[t].done++;
        },
      },

      /** The shrinking phase, in which locks are only released. Strict locking instead releases all locks at the end. */
      release: {
        when: early,
        params: { t: Txn, key: Key },
        by: "t",
        guard: {
          held: (s, { t, key }) => holds(s, t, key),
          used: (s, { t, key }) => rest(s, t).every(({ keys }) => !keys.includes(key)),
          allLocksTaken: (s, { t }) => needsNoLock(s, t),
        },
        effect: (s, { t, key }) => store.release(s, t, key),
      },

      commit: {
        params: { t: Txn },
        by: "t",
        guard: (s, { t }) => s.txn[t].state === "running" && next(s, t) === undefined,
        effect: (s, { t }) => {
          s.txn[t].state = "committed";
          transactions.commit(s.history, t);
          for (const key of Key) store.release(s, t, key);
        },
      },

      abort: {
        when: aborts,
        params: { t: Txn },
        by: "t",
        guard: (s, { t }) => s.txn[t].state === "running" && s.txn[t].done > 0,
        effect: (s, { t }) => {
          s.txn[t].state = "aborted";
          transactions.abort(s.history, t);
          for (const key of Key) {
            store.undo(s, t, key);
            store.release(s, t, key);
          }
        },
      },
    },

    invariants: {
      /** An exclusive lock excludes every other lock on its key. */
      locksExclude: (s) => Key.every((key) => s.lock[key].exclusive === null || canExclude(s, s.lock[key].exclusive, key)),

      /** No transaction commits after reading a write that is rolled back. */
      readCommitted: (s) => readCommitted(transactions.of(s.history)),

      /** The committed transactions could have run one after the other. */
      serializable: (s) => serializable(transactions.of(s.history)),

      /**
       * The history is strictly serializable, because a transaction holds all its locks at some point between its start and
       * end.
       */
      strictSerializable: (s) => strictSerializable(transactions.of(s.history)),
    },

    witnesses: {
      /** Every transaction commits. */
      allCommit: (s) => Txn.every((t) => s.txn[t].state === "committed"),
      /** A transaction that has begun has to wait for another's lock. */
      waits: (s) => Txn.some((t) => s.txn[t].done > 0 && isWaiting(s, t)),
    },

    terminal: (s) => Txn.every((t) => s.txn[t].state !== "running"),
  });
};
