// A restored store skips to a distant version. So a watch that continues from a version of another
// cluster fails, whether it has kept running or resumes with `from`, and whatever its release is.
import type { Cursor } from "./change-history.ts";
import type { Store } from "./store.ts";

const MIN_SKIPPED_VERSIONS = 2 ** 36;
/** Up to 2^40 more are skipped, to set apart the clusters that descend from the same one. */
const ORIGIN_DIGITS = 10;
/** A watch may wait for a version that is this far ahead. */
const MAX_AWAITED_VERSIONS = 2 ** 20;

export const skipVersions = (store: Store, origin: string): void => {
  store.version += MIN_SKIPPED_VERSIONS + Number.parseInt(origin.slice(0, ORIGIN_DIGITS), 16);
};

/** Whether a cursor is from another restored cluster, which skipped further than this one. */
export const isFromOtherRestore = (store: Store, [version]: Cursor): boolean =>
  version >= MIN_SKIPPED_VERSIONS && version > store.version + MAX_AWAITED_VERSIONS;
