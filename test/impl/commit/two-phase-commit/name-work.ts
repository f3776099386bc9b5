// Tells a test what a store calls its work, before the store has prepared it.
import type { TransactionKey } from "../../../../impl/commit/two-phase-commit/transaction-id.ts";
import { WorkNames } from "../../../../impl/commit/two-phase-commit/work-names.ts";
import { readWorkRuns } from "../../../../impl/commit/two-phase-commit/work-runs.ts";
import type { StartedCommitNode } from "../../../../impl/entries/two-phase-commit.ts";

/** Returns the names that the store "shop" of the coordinator "till" gives in its present run. */
export const nameWork = (till: StartedCommitNode, shop: StartedCommitNode, data: string) => {
  const names = new WorkNames({ cluster: "quorate", coordinator: "till", store: "shop" });
  names.setLog({
    incarnation: shop.node.incarnation,
    runs: readWorkRuns(data),
    findCoordinator: () => ({ incarnation: till.node.incarnation, isReplacement: false }),
  });
  return (key: TransactionKey): string => names.format(key);
};
