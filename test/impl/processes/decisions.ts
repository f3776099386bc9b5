// Reads the commit decisions from the logs of the bank's sites.
import { DEFAULT_CLUSTER } from "../../../impl/cli/parse-flags.ts";
import { commit } from "../../../impl/commit/two-phase-commit/commit.ts";
import type { TwoPhaseCommit } from "../../../impl/commit/two-phase-commit/node.ts";
import { toKey } from "../../../impl/commit/two-phase-commit/transaction-id.ts";
import { openLog } from "../../../impl/runtime/wal/open-log.ts";
import { SITES, type Site } from "./bank.ts";

/** By transaction, then by site: `commit` or `abort`, where the site's log holds a decision. */
export type Decisions = Readonly<Record<string, Partial<Record<Site, "commit" | "abort">>>>;

/** The sites must be stopped. Throws if a site logged two different decisions for a transaction. */
export const readDecisions = async (folderOf: (site: Site) => string): Promise<Decisions> => {
  const decisions: Record<string, Partial<Record<Site, "commit" | "abort">>> = {};
  for (const node of SITES) {
    const { name, version } = commit;
    const { log, durable } = await openLog<TwoPhaseCommit>(folderOf(node), {
      cluster: DEFAULT_CLUSTER,
      node,
      protocol: name,
      version,
    });
    await log.close();
    for (const record of durable.records) {
      const decision = decisionIn(record);
      if (decision === undefined || !("tx" in record)) continue;
      const sites = (decisions[toKey(record.tx)] ??= {});
      if ((sites[node] ?? decision) !== decision)
        throw new Error(`${node} decided ${toKey(record.tx)} twice`);
      sites[node] = decision;
    }
  }
  return decisions;
};

const decisionIn = (record: TwoPhaseCommit["record"]): "commit" | "abort" | undefined => {
  if (record.type === "carriedOut") return record.decision;
  if (record.type !== "decided" && record.type !== "end") return undefined;
  return record.outcome.type === "committed" ? "commit" : "abort";
};
