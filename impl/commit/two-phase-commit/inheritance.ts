// What the reports of all stores prove about the transactions of a lost coordinator.
import type { NodeId } from "../../runtime/core.ts";
import type { InheritedTransaction, Report } from "./messages.ts";
import { BEFORE_ALL } from "./since.ts";
import { isBefore, latest, type TransactionKey, toKey } from "./transaction-id.ts";
import type { Decision } from "./variants.ts";

type Reports = Readonly<Record<NodeId, Report>>;
type ReportedEntry = Report["entries"][number] & { readonly store: NodeId };

/** Those that need a coordinator still, the earliest first. */
export const inferInherited = (
  reports: Reports,
  presumed: Decision,
): readonly InheritedTransaction[] => {
  const ended = Object.values(reports).reduce(
    (most, report) => latest(most, report.ended),
    BEFORE_ALL,
  );
  return groupByTransaction(reports).flatMap((known) => {
    const [{ tx }] = known;
    const some = (state: ReportedEntry["state"]): boolean =>
      known.some((one) => one.state === state);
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

const groupByTransaction = (reports: Reports): readonly (readonly ReportedEntry[])[] => {
  const all = new Map<TransactionKey, readonly ReportedEntry[]>();
  for (const store of Object.keys(reports).sort())
    for (const entry of reports[store].entries)
      all.set(toKey(entry.tx), [...(all.get(toKey(entry.tx)) ?? []), { ...entry, store }]);
  return [...all.values()].sort(([one], [other]) => (isBefore(one.tx, other.tx) ? -1 : 1));
};
