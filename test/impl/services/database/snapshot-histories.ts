import { isAcyclic } from "../../../../specs/histories/cycles.ts";
import {
  dependenciesOf,
  type TransactionHistory,
  timeBetween,
} from "../../../../specs/histories/dependencies.ts";

/**
 * A history satisfies snapshot isolation if every cycle has two consecutive anti-dependencies (rw).
 * Equivalently, the graph is acyclic once each rw edge is joined to the dependency before it
 * (Cerone and Gotsman, PODC 2016). `specs/histories/isolation.ts` enumerates the cycles instead,
 * which suits only small histories.
 */
export const satisfiesSnapshotIsolation = (
  history: TransactionHistory<string, string>,
): boolean => {
  const all = dependenciesOf(history);
  const dependencies = [...all.filter(({ kind }) => kind !== "rw"), ...timeBetween(history)];
  const antiDependencies = all.filter(({ kind }) => kind === "rw");
  const joined = dependencies.flatMap(({ from, to }) =>
    antiDependencies.flatMap((next) => (next.from === to ? [{ from, to: next.to }] : [])),
  );
  return isAcyclic([...dependencies, ...joined]);
};
