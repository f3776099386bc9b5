// A restored store skips to a distant version. So a watch that continues from a version of another
// cluster fails, whether it has kept running or resumes with `from`, and whatever its release is.
//
// Each node is restored alone and must get the same state, so two restores of one backup can be
// identical. The first write therefore skips again, by a distance that depends on its timestamp.
import { createHash } from "node:crypto";
import type { Cursor } from "./change-history.ts";
import { getHistory, type Store } from "./store.ts";

const MIN_SKIPPED_VERSIONS = 2 ** 36;
/** Up to 2^40 more are skipped, to set apart the clusters that descend from the same one. */
const HASH_DIGITS = 10;
/** A watch may wait for a version that is this far ahead. */
const MAX_AWAITED_VERSIONS = 2 ** 20;

const toDistance = (hash: string): number =>
  MIN_SKIPPED_VERSIONS + Number.parseInt(hash.slice(0, HASH_DIGITS), 16);

export const skipVersions = (store: Store, origin: string): void => {
  store.version += toDistance(origin);
  store.isRestored = true;
};

export const skipVersionsAtFirstWrite = (store: Store, timestamp: number | undefined): void => {
  if (store.isRestored === undefined) return;
  delete store.isRestored;
  const distance = toDistance(createHash("sha256").update(String(timestamp)).digest("hex"));
  getHistory(store).gap = [store.version, store.version + distance];
  store.version += distance;
};

/** Whether a cursor is from another restored cluster, which skipped to other versions. */
export const isFromOtherRestore = (store: Store, [version]: Cursor): boolean => {
  const [before, after] = getHistory(store).gap;
  if (version > before && version < after) return true;
  return version >= MIN_SKIPPED_VERSIONS && version > store.version + MAX_AWAITED_VERSIONS;
};
