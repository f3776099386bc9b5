// The client's side of `watch`: an async iterator that long-polls the store for changes.

import type { OpenFeed } from "../../kit/feed.ts";
import type { Tagged } from "../../kit/schema.ts";
import { listOptionNames, rejectUnknownOptions } from "../../runtime/unknown-options.ts";
import { type Change, type Cursor, isBefore } from "./change-history.ts";

/** The options of the key-value store's `watch`. */
export interface WatchOptions {
  /** Reports only the keys that begin with this. Default: all keys. */
  readonly prefix?: string | undefined;
  /**
   * The first version to report. To resume, pass the last version that you saw, plus one. Default:
   * the changes after the store has answered the first request.
   */
  readonly from?: number | undefined;
  /** Ends the iteration, within about 500 ms. */
  readonly signal?: AbortSignal | undefined;
}

const OPTION_NAMES = listOptionNames<WatchOptions>({ prefix: true, from: true, signal: true });

/** The store lacks the changes that a watch needs, because they are too old or it was restored. */
export class WatchCompacted extends Error {
  override readonly name = "WatchCompacted";
  /** The lowest `from` that the store could serve. */
  readonly oldest: number;

  constructor(from: number, oldest: number) {
    super(
      `The store no longer has the changes from version ${from}, because they are too old or it was restored from a backup; its history begins at ${oldest}. Start a new watch, and then read the keys again.`,
    );
    this.oldest = oldest;
  }
}

export type WatchResult =
  | { readonly type: "changes"; readonly changes: readonly Change[]; readonly cursor: Cursor }
  | { readonly type: "compacted"; readonly oldest: number }
  | { readonly type: "expired" };

/** A write without effect, which logs the time so that keys expire. */
export const ADVANCE_TIME: Tagged = { type: "run", calls: [["EXISTS", ""]] } as Tagged;

export const openWatch: OpenFeed<WatchOptions, Change> = (request, options = {}) => {
  rejectUnknownOptions(options, OPTION_NAMES);
  const { prefix = "", from, signal } = options;
  if (from !== undefined && !(Number.isSafeInteger(from) && from >= 0))
    throw new RangeError(`from must be a version, which is a whole number, but is ${from}.`);
  let cursor: Cursor | undefined = from === undefined ? undefined : [Math.max(0, from - 1), 0];
  const read = (fields?: { readonly stale: true }) =>
    request({ type: "watch", prefix, cursor, ...fields } as Tagged) as Promise<WatchResult>;
  const poll = async (): Promise<WatchResult> => {
    const result = await read();
    if (result.type !== "compacted" || cursor === undefined) return result;
    // In Raft the leader has answered, and the node that was called may have a longer history.
    const local = await read({ stale: true }).catch(() => result);
    return local.type === "changes" && isBefore(cursor, local.cursor) ? local : result;
  };
  // Ask at once, so that the watch begins now and not when the iteration does.
  const first = poll();
  first.catch(() => undefined);

  return (async function* () {
    for (let result = await first; !signal?.aborted; result = await poll()) {
      if (result.type === "compacted")
        throw new WatchCompacted((cursor?.[0] ?? 0) + 1, result.oldest);
      if (result.type === "expired") await request(ADVANCE_TIME);
      else {
        for (const change of result.changes) if (!signal?.aborted) yield change;
        cursor = result.cursor;
      }
      if (signal?.aborted) return;
    }
  })();
};
