/**
 * Finds deadlocks in the lock tables of all shards, and chooses the transactions to abort.
 *
 * Spec: specs/transactions/deadlock-detection/deadlock-detection.ts with a central detector, a role
 *       that each node with waiting requests plays.
 */
import type { IndexedLocks } from "../../transactions/two-phase-locking/indexed-locks.ts";

/** The transactions that each transaction waits for. */
export type WaitGraph = ReadonlyMap<string, readonly string[]>;

/**
 * Returns the part of the wait-for graph that can be reached from a transaction that both holds and
 * awaits locks. Any lasting deadlock has one, and a long queue for one key has none.
 */
export const buildWaitGraph = (tables: readonly IndexedLocks[]): WaitGraph => {
  const waiting = tables.flatMap((locks) => locks.listWaiting());
  const reached = new Set(waiting.filter((name) => tables.some((locks) => locks.holds(name))));
  const graph = new Map<string, string[]>();
  for (const name of reached) {
    const blockers = tables.flatMap((locks) => locks.listBlockers(name));
    graph.set(name, blockers);
    for (const blocker of blockers) reached.add(blocker);
  }
  return graph;
};

/** Returns the transactions that cannot finish even if all others do. */
const findStuck = (graph: WaitGraph): string[] => {
  const waitersOf = new Map([...graph.keys()].map((name) => [name, [] as string[]]));
  for (const [name, blockers] of graph)
    for (const blocker of blockers) waitersOf.get(blocker)?.push(name);
  const blockerCounts = new Map([...graph].map(([name, blockers]) => [name, blockers.length]));
  const free = new Set([...graph.keys()].filter((name) => blockerCounts.get(name) === 0));
  for (const name of free)
    for (const waiter of waitersOf.get(name) ?? []) {
      const count = blockerCounts.get(waiter)! - 1;
      blockerCounts.set(waiter, count);
      if (count === 0) free.add(waiter);
    }
  return [...graph.keys()].filter((name) => !free.has(name));
};

const closesCycle = (graph: WaitGraph, start: string, others: ReadonlySet<string>): boolean => {
  const reached = new Set([start]);
  for (const name of reached)
    for (const blocker of graph.get(name) ?? []) {
      if (blocker === start) return true;
      if (others.has(blocker)) reached.add(blocker);
    }
  return false;
};

/**
 * Returns transactions whose abort ends all deadlocks. Names sort by age, and each victim is the
 * youngest of a cycle, so the oldest transaction always survives.
 */
export const chooseVictims = (graph: WaitGraph): Set<string> => {
  const [survivors, victims] = [new Set<string>(), new Set<string>()];
  for (const name of findStuck(graph).sort())
    (closesCycle(graph, name, survivors) ? victims : survivors).add(name);
  return victims;
};
