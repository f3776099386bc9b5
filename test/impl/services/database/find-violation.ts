import type { Isolation } from "../../../../impl/services/database/directory.ts";
import { strictSerializable } from "../../../../specs/histories/isolation.ts";
import type { Outcome } from "./random-transactions.ts";
import { satisfiesSnapshotIsolation } from "./snapshot-histories.ts";

/** Describes how the history violates the isolation level, or returns undefined. */
export const findViolation = (
  { history, lost }: Outcome,
  isolation: Isolation,
): string | undefined => {
  if (lost.length > 0) return `lost: ${lost}`;
  for (const [key, writers] of history.versions) {
    if (new Set(writers).size < writers.length)
      return `${key} was written twice by one transaction: ${writers}`;
    for (const id of writers)
      if (history.aborted.has(id)) return `${id} aborted, and has written ${key}`;
  }
  if (isolation === "serializable")
    return strictSerializable(history) ? undefined : "not strictly serializable";
  return satisfiesSnapshotIsolation(history) ? undefined : "no snapshot isolation";
};
