import type { Isolation } from "../../../../impl/services/database/directory.ts";
import { strictSerializable } from "../../../../specs/histories/isolation.ts";
import type { Outcome } from "./random-transactions.ts";
import { isOfSnapshots } from "./snapshot-histories.ts";

/** What breaks the promise of the isolation, if anything does. */
export const wrongWith = ({ history, lost }: Outcome, isolation: Isolation): string | undefined => {
  if (lost.length > 0) return `lost: ${lost}`;
  for (const [key, writers] of history.versions) {
    if (new Set(writers).size < writers.length)
      return `${key} was written twice by one transaction: ${writers}`;
    for (const id of writers)
      if (history.aborted.has(id)) return `${id} aborted, and has written ${key}`;
  }
  if (isolation === "serializable")
    return strictSerializable(history) ? undefined : "not strictly serializable";
  return isOfSnapshots(history) ? undefined : "no snapshot isolation";
};
