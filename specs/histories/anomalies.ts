/**
 * Anomalies of concurrent transactions, each defined by the shape of a cycle in the dependency graph.
 *
 * Source: Berenson et al., "A Critique of ANSI SQL Isolation Levels", SIGMOD 1995, for the names; Adya, "Weak Consistency", 1999,
 *         for most of the cycles; Fekete, O'Neil and O'Neil, "A Read-Only Transaction Anomaly Under Snapshot Isolation", SIGMOD
 *         Record 33(3), 2004; Sovran et al., "Transactional Storage for Geo-Replicated Systems", SOSP 2011, for the long fork.
 */
import { shortestCycle } from "./cycles.ts";
import { type Dependency, dependenciesOf, type TransactionHistory, timeBetween } from "./dependencies.ts";
import { explainCycle, explainDirtyRead } from "./explain-isolation.ts";

type Cycle<T, K> = readonly Dependency<T, K>[];
type History<T, K> = TransactionHistory<T, K>;

/** Returns whether a cycle, read from its first edge, matches an anomaly. Callers try every rotation. */
type Shape = <T, K>(cycle: Cycle<T, K>, writes: (id: T) => boolean) => boolean;

const kindsOf = (cycle: Cycle<unknown, unknown>): string => cycle.map(({ kind }) => kind).join(" ");
const isOneKey = ([one, ...others]: Cycle<unknown, unknown>): boolean => others.every(({ key }) => key === one.key);

const SHAPES = {
  /** Each transaction overwrote the other, so the final state mixes their writes. */
  dirtyWrite: (cycle) => cycle.every(({ kind }) => kind === "ww"),

  /**
   * Each transaction observed a write of the other. Reading from an aborted transaction is also a dirty read, without a cycle.
   */
  dirtyRead: (cycle) => cycle.every(({ kind }) => kind === "ww" || kind === "wr") && cycle.some(({ kind }) => kind === "wr"),

  /** A transaction overwrote a version that it had not read, so its value is based on an older version. */
  lostUpdate: (cycle) => kindsOf(cycle) === "rw ww" && isOneKey(cycle),

  /** A transaction read the same key twice, and found two versions. */
  nonRepeatableRead: (cycle) => kindsOf(cycle) === "rw wr" && isOneKey(cycle) && !cycle[0].scanned,

  /** A transaction read one key from before another transaction's writes, and a second key from after them. */
  readSkew: (cycle) => kindsOf(cycle) === "rw wr" && !isOneKey(cycle) && !cycle[0].scanned,

  /** A transaction scanned twice, and the second scan found a row that the first did not. */
  phantom: (cycle) => kindsOf(cycle) === "rw wr" && cycle[0].scanned === true,

  /** Each transaction read what the other overwrote, and they wrote different keys. */
  writeSkew: (cycle) => kindsOf(cycle) === "rw rw" && !isOneKey(cycle),

  /** A read-only transaction saw T2 but not T1, although T1 must come first because it did not see T2. */
  readOnlyAnomaly: (cycle, writes) => kindsOf(cycle) === "rw rw wr" && !writes(cycle[0].from),

  /** Two read-only transactions saw two other transactions in opposite orders. */
  longFork: (cycle, writes) => kindsOf(cycle) === "rw wr rw wr" && !writes(cycle[0].from) && !writes(cycle[2].from),

  /** A transaction missed a write that was committed before it began. */
  staleRead: (cycle) => kindsOf(cycle) === "time rw",
} satisfies Record<string, Shape>;

export type Anomaly = keyof typeof SHAPES;
export const ANOMALIES = Object.keys(SHAPES) as readonly Anomaly[];

/** Returns the rotation of the cycle that matches the anomaly, if there is one. */
const turned = <T, K>(cycle: Cycle<T, K>, anomaly: Anomaly, writes: (id: T) => boolean): Cycle<T, K> | undefined =>
  cycle.map((_, i) => [...cycle.slice(i), ...cycle.slice(0, i)]).find((each) => (SHAPES[anomaly] as Shape)(each, writes));

const writersOf = <T, K>({ versions }: History<T, K>) => {
  const writers = new Set([...versions.values()].flat());
  return (id: T) => writers.has(id);
};

/** Finds a read by a committed transaction of a version whose writer aborted. */
export const dirtyReadOf = <T, K>({ committed, aborted }: History<T, K>) =>
  committed
    .flatMap(({ id, reads }) => reads.map((read) => ({ id, ...read })))
    .find(({ from }) => from !== null && aborted.has(from));

/** Returns whether the history is free of the anomaly, and explains the anomaly if it is not. */
export const isFreeOf = <T, K>(history: History<T, K>, anomaly: Anomaly): boolean => {
  const dirty = anomaly === "dirtyRead" ? dirtyReadOf(history) : undefined;
  if (dirty) explainDirtyRead(history, dirty);
  if (dirty) return false;
  const writes = writersOf(history);
  const cycle = shortestCycle(
    [...dependenciesOf(history), ...timeBetween(history)],
    (each) => turned(each, anomaly, writes) !== undefined,
  );
  if (cycle) explainCycle(history, turned(cycle, anomaly, writes)!, anomaly);
  return cycle === undefined;
};

/** Returns the anomaly that a cycle matches, if any. */
export const anomalyOf = <T, K>(history: History<T, K>, cycle: Cycle<T, K>): Anomaly | undefined =>
  ANOMALIES.find((anomaly) => turned(cycle, anomaly, writersOf(history)) !== undefined);
