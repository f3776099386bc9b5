import { isAcyclic } from "../../../../specs/histories/cycles.ts";
import {
  dependenciesOf,
  type TransactionHistory,
  timeBetween,
} from "../../../../specs/histories/dependencies.ts";

/**
 * Whether each transaction has seen all that was committed when it began, and of any two that wrote the same key one has seen the other:
 * every cycle has two anti-dependencies (rw) in a row. Joined to the edge before them, the others are edges of a graph without cycles
 * (Cerone and Gotsman, PODC 2016). `specs/histories/isolation.ts` says the same for a few transactions, by looking at each cycle.
 */
export const isOfSnapshots = (history: TransactionHistory<string, string>): boolean => {
  const all = dependenciesOf(history);
  const seen = [...all.filter(({ kind }) => kind !== "rw"), ...timeBetween(history)];
  const missed = all.filter(({ kind }) => kind === "rw");
  const joined = seen.flatMap(({ from, to }) =>
    missed.flatMap((next) => (next.from === to ? [{ from, to: next.to }] : [])),
  );
  return isAcyclic([...seen, ...joined]);
};
