// What the reports of all stores prove about the transactions of a lost coordinator.
import type { NodeId } from "../../runtime/core.ts";
import type { Inherited, Report } from "./messages.ts";
import { BEFORE_ALL } from "./since.ts";
import { isBefore, keyOf, latest, type TransactionKey } from "./transaction-id.ts";
import type { Decision } from "./variants.ts";

type Reports = Readonly<Record<NodeId, Report>>;
type Known = Report["entries"][number] & { readonly store: NodeId };

/** Those that need a coordinator still, the earliest first. */
export const inheritanceOf = (reports: Reports, presumed: Decision): readonly Inherited[] => {
  const ended = Object.values(reports).reduce(
    (most, report) => latest(most, report.ended),
    BEFORE_ALL,
  );
  return byTransaction(reports).flatMap((known) => {
    const [{ tx }] = known;
    const some = (state: Known["state"]): boolean => known.some((one) => one.state === state);
    const hasEnded = isBefore(tx, ended);
    // Until a commit is acknowledged, a resource manager may have it still to do.
    if (!some("prepared") && (hasEnded || !some("committed"))) return [];
    const stores = known.map(({ store }) => store);
    const neverVoted = (store: NodeId): boolean =>
      !stores.includes(store) &&
      Object.hasOwn(reports, store) &&
      !isBefore(tx, reports[store].since);
    const proven = (): Decision | null => {
      if (some("committed")) return "commit";
      if (some("aborted")) return "abort";
      // Any other outcome would have been kept until all had acknowledged it.
      if (hasEnded) return presumed;
      return known.some(({ writers }) => writers.some(neverVoted)) ? "abort" : null;
    };
    const id = known.find((one) => one.id !== null)?.id ?? null;
    return [
      { tx, id, stores, changes: known.flatMap(({ changes }) => changes), decision: proven() },
    ];
  });
};

const byTransaction = (reports: Reports): readonly (readonly Known[])[] => {
  const all = new Map<TransactionKey, readonly Known[]>();
  for (const store of Object.keys(reports).sort())
    for (const entry of reports[store].entries)
      all.set(keyOf(entry.tx), [...(all.get(keyOf(entry.tx)) ?? []), { ...entry, store }]);
  return [...all.values()].sort(([one], [other]) => (isBefore(one.tx, other.tx) ? -1 : 1));
};
