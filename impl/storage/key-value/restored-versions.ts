// A restored store skips to a version above those of all earlier clusters (kit/restored-numbers.ts).
// So a watch that continues from a version of another cluster fails, whether it has kept running or
// resumes with `from`, and whatever its release is.
import {
  isEarlierRestore,
  MIN_SKIPPED_NUMBERS,
  skipByHash,
  skipByTimestampHash,
  skipIssuedNumbers,
} from "../../kit/restored-numbers.ts";
import type { Cursor } from "./change-history.ts";
import { getHistory, type Store } from "./store.ts";

const MAX_VERSIONS_PER_MS = 1_000;
/** A watch may wait for a version that is this far ahead. */
const MAX_AWAITED_VERSIONS = 2 ** 20;

export const markRestored = (store: Store, origin: string): void => {
  if (isEarlierRestore(origin)) store.version = skipByHash(store.version, origin);
  store.isRestored = isEarlierRestore(origin) || "skips-to-time";
};

export const skipVersionsAtFirstWrite = (store: Store, timestamp: number | undefined): void => {
  const { isRestored, version } = store;
  if (isRestored === undefined) return;
  delete store.isRestored;
  store.version =
    isRestored === "skips-to-time"
      ? skipIssuedNumbers(version, timestamp, MAX_VERSIONS_PER_MS)
      : skipByTimestampHash(version, timestamp);
  getHistory(store).gap = [version, store.version];
};

/** Whether a cursor is from another cluster, which went on to other versions after the backup. */
export const isFromOtherRestore = (store: Store, [version]: Cursor): boolean => {
  if (store.isRestored !== undefined) return version > store.version;
  const [before, after] = getHistory(store).gap;
  if (version > before && version < after) return true;
  return version >= MIN_SKIPPED_NUMBERS && version > store.version + MAX_AWAITED_VERSIONS;
};
