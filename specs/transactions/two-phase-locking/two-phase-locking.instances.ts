// Instances of basic and strict two-phase locking with two to four transactions, and their mutants.
import { instancesOf, mutant } from "../../language/index.ts";
import { twoPhaseLocking } from "./two-phase-locking.ts";

export { twoPhaseLocking };

const instance = instancesOf(import.meta.url);

/** Each transaction reads what the other writes, which is the pattern of write skew. */
const SKEW = ["r(x) r(y) w(x)", "r(x) r(y) w(y)"];

export const strict = instance(
  twoPhaseLocking,
  { programs: SKEW, aborts: true },
  { name: "strict", expect: { states: 65, generated: 98, depth: 9 } },
);

export const three = instance(
  twoPhaseLocking,
  { programs: ["r(x) w(y)", "r(y) w(z)", "r(z) w(x)"], aborts: true },
  { name: "three", expect: { states: 265, generated: 469, depth: 10 } },
);

export const four = instance(
  twoPhaseLocking,
  { programs: ["r(x) w(y)", "r(y) w(z)", "r(z) w(x)", "r(x) w(z)"], aborts: true },
  { name: "four", expect: { states: 2_353, generated: 4_999, depth: 13 } },
);

/** Without aborts, transactions that wait for one another stay deadlocked. */
export const deadlock = instance(
  twoPhaseLocking,
  { programs: SKEW },
  { name: "deadlock", expect: { verdict: "deadlocked", states: 17, generated: 22, depth: 6 } },
);

/** Locks may be released early. There are no aborts, and no deadlocks because every transaction locks x before y. */
export const early = instance(
  twoPhaseLocking,
  { programs: ["r(x) w(y)", "w(x) w(y)"], early: true },
  { name: "early", expect: { states: 51, generated: 97, depth: 9 } },
);

/** With early release, a transaction can read a write that is later rolled back. No serial order explains that read. */
export const dirtyRead = instance(
  twoPhaseLocking,
  { programs: ["w(x)", "r(x) w(y)"], early: true, aborts: true },
  { name: "dirty-read", expect: { verdict: "violated", breaks: "readCommitted", states: 61, generated: 125, depth: 7 } },
);

/** One transaction scans for rows twice, while another inserts x. */
const INSERT = ["s(xy) s(xy)", "r(y) w(x)"];

export const scans = instance(
  twoPhaseLocking,
  { programs: INSERT, aborts: true },
  { name: "scans", expect: { states: 38, generated: 54, depth: 7 } },
);

export const phantom = instance(
  twoPhaseLocking,
  { programs: INSERT, aborts: true, rowLocks: true },
  { name: "phantom", expect: { verdict: "violated", breaks: "serializable", states: 44, generated: 69, depth: 7 } },
);

/** A transaction reads a key that it has written. */
export const ownWrite = instance(
  twoPhaseLocking,
  { programs: ["w(x) r(x)", "r(y) r(x)"], aborts: true },
  { name: "own-write", expect: { states: 38, generated: 54, depth: 7 } },
);

const { keys: Txn } = strict.spec.state.txn;
const { keys: Key } = strict.spec.state.lock;

export const locksAfterRelease = mutant(early, "a lock is released while another is still to be taken", {
  actions: { release: { guard: { allLocksTaken: () => true } } },
  breaks: "serializable",
  after: 7,
  also: ["readCommitted", "strictSerializable"],
});

export const writesUnderReaders = mutant(strict, "a write does not wait for those who share the lock", {
  actions: {
    write: {
      guard: { lockable: (s, { t }) => Key.every((key) => [null, t].includes(s.lock[key].exclusive)) },
    },
  },
  breaks: "locksExclude",
  after: 4,
  also: ["serializable", "strictSerializable"],
});

export const readsUnlocked = mutant(strict, "a read does not wait for the lock", {
  actions: { read: { guard: { lockable: () => true } } },
  breaks: "readCommitted",
  after: 8,
  also: ["locksExclude", "serializable", "strictSerializable"],
});

export const writesUnlocked = mutant(strict, "a write does not wait for the lock", {
  actions: { write: { guard: { lockable: () => true } } },
  breaks: "strictSerializable",
  after: 8,
  also: ["locksExclude", "serializable"],
});

export const keepsLocks = mutant(strict, "a transaction that commits keeps its locks", {
  actions: {
    commit: {
      effect: (s, { t }) => {
        s.txn[t].state = "committed";
      },
    },
  },
  breaks: "allCommit",
  also: ["deadlock"],
});

export const oneByOne = mutant(strict, "a transaction begins when no other is running", {
  actions: {
    read: {
      guard: {
        lockable: (s, { t }) =>
          Txn.every((other) => other === t || s.txn[other].state !== "running" || s.txn[other].done === 0),
      },
    },
  },
  breaks: "waits",
});

export const downgrades = mutant(ownWrite, "a read replaces the transaction's own exclusive lock with a shared one", {
  actions: {
    read: {
      effect: (s, { t }) => {
        ownWrite.spec.actions.read.effect(s, { t });
        for (const key of ownWrite.spec.state.lock.keys)
          if (s.lock[key].exclusive === t && s.lock[key].shared.has(t)) s.lock[key].exclusive = null;
      },
    },
  },
  breaks: "readCommitted",
  after: 6,
  also: ["serializable", "strictSerializable"],
});

export const keepsWrites = mutant(strict, "an abort does not undo its writes", {
  actions: {
    abort: {
      effect: (s, { t }) => {
        const writers = Key.values.map((key) => [...s.store[key]]);
        strict.spec.actions.abort.effect(s, { t });
        for (const [i, key] of Key.values.entries()) s.store[key] = writers[i];
      },
    },
  },
  breaks: "readCommitted",
  after: 8,
  also: ["serializable", "strictSerializable"],
});
