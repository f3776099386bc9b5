/**
 * Isolation levels as predicates on transaction histories. Each level is defined by the dependency cycles that it forbids. Only
 * committed transactions count, since the others leave no trace.
 *
 * Source:     Adya, "Weak Consistency: A Generalized Theory and Optimistic Implementations for Distributed Transactions", MIT, 1999,
 *             for PL-1 (readUncommitted), PL-2 (readCommitted), PL-2.99 (repeatableRead) and PL-3 (serializable); Cerone and
 *             Gotsman, "Analysing Snapshot Isolation", PODC 2016, for snapshotIsolation and parallelSnapshotIsolation.
 * Simplified: A transaction writes each key once, so there are no intermediate reads. Every write to a row changes the result
 *             of a predicate scan.
 */
import { anomalyOf, dirtyReadOf } from "./anomalies.ts";
import { shortestCycle } from "./cycles.ts";
import { type Dependency, dependenciesOf, type TransactionHistory, timeBetween } from "./dependencies.ts";
import { explainCycle, explainDependency, explainDirtyRead } from "./explain-isolation.ts";

type Level = <T, K>(history: TransactionHistory<T, K>) => boolean;
type Forbidden = (cycle: readonly Dependency<unknown, unknown>[]) => boolean;

const without = <T, K>(
  history: TransactionHistory<T, K>,
  forbidden: Forbidden,
  time: readonly Dependency<T, K>[] = [],
): boolean => {
  const cycle = shortestCycle([...dependenciesOf(history), ...time], forbidden);
  if (cycle) explainCycle(history, cycle, anomalyOf(history, cycle));
  return cycle === undefined;
};

const readsCommitted: Level = (history) => {
  const dirty = dirtyReadOf(history);
  if (dirty) explainDirtyRead(history, dirty);
  return dirty === undefined;
};

/** If two transactions write the same keys, their writes are in the same order on every key. */
export const readUncommitted: Level = (history) => without(history, (cycle) => cycle.every(({ kind }) => kind === "ww"));

/** Transactions read only committed data, and no two transactions have each observed the other's writes. */
export const readCommitted: Level = (history) =>
  readsCommitted(history) && without(history, (cycle) => cycle.every(({ kind }) => kind !== "rw"));

/** A value read by key does not change until the transaction ends. A scan may still find new rows. */
export const repeatableRead: Level = (history) =>
  readsCommitted(history) &&
  without(history, (cycle) => {
    const overwritten = cycle.filter(({ kind }) => kind === "rw");
    return overwritten.length === 0 || overwritten.some(({ scanned }) => !scanned);
  });

/** Each site provides snapshot isolation, but two sites may see independent transactions in different orders. */
export const parallelSnapshotIsolation: Level = (history) =>
  readsCommitted(history) && without(history, (cycle) => cycle.filter(({ kind }) => kind === "rw").length <= 1);

/** Each transaction reads from one snapshot. If two transactions write the same key, one of them sees the other. */
export const snapshotIsolation: Level = (history) =>
  readsCommitted(history) &&
  without(history, (cycle) => !cycle.some(({ kind }, i) => kind === "rw" && cycle[(i + 1) % cycle.length].kind === "rw"));

/** The history is equivalent to a serial execution of the transactions. */
export const serializable: Level = (history) => readsCommitted(history) && without(history, () => true);

/** The history is equivalent to a serial execution that respects real-time order. */
export const strictSerializable: Level = (history) =>
  readsCommitted(history) && without(history, () => true, timeBetween(history));

/** The history is equivalent to a serial execution in the given order. */
export const serializableInOrder = <T, K>(
  history: TransactionHistory<T, K>,
  precedes: (one: T, other: T) => boolean,
): boolean => {
  const wrong = dependenciesOf(history).find(({ from, to }) => !precedes(from, to));
  if (wrong) explainDependency(history, wrong);
  return readsCommitted(history) && wrong === undefined;
};

export const LEVELS = {
  readUncommitted,
  readCommitted,
  repeatableRead,
  parallelSnapshotIsolation,
  snapshotIsolation,
  serializable,
  strictSerializable,
} as const;
export type IsolationLevel = keyof typeof LEVELS;
