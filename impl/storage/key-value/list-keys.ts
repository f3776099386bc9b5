// The client's side of `list`: it returns the keys of one moment, although they travel in pages.
//
// Suppose that "todo/job" is renamed to "done/job" after the first page has passed "done/". No page
// then shows the job. So the client notes the store's cursor before the first page. After the last
// one, it asks `watch` for the changes since that cursor, and applies them to the keys that it has:
//
//     cursor   page 1: "old/1" … "old/1000"   rename   page 2: "old/1001"   cursor
//     [7, 0]                                                                [9, 0]
//
//     changes: delete "todo/job", put "done/job"
//     result:  "done/job", "old/1" … "old/1001"
//
// A key without a change was the same all along, so the result is the state at the second cursor.
// The nodes keep nothing for a list, and writes do not make it start again.

import {
  KEYS_PER_PAGE,
  type ListCall,
  PAGES_OF_KEYS,
  type Paging,
  requestPage,
} from "../../kit/paged-list.ts";
import type { Tagged } from "../../kit/schema.ts";
import { RequestFailed } from "../../runtime/tcp/request-failed.ts";
import { type Change, type Cursor, isBefore } from "./change-history.ts";
import { ADVANCE_TIME, type WatchResult } from "./watch.ts";

/** A list starts again if the node's history no longer has the changes that it needs. */
const MAX_ATTEMPTS = 3;

interface ListFields extends Tagged {
  readonly prefix?: string;
  readonly after?: string;
  readonly stale?: boolean;
  readonly readConcern?: string;
}

export const KEYS_OF_ONE_MOMENT: Paging = {
  field: "keys",
  collect: async (call) => {
    const { command, wanted, commands, request } = call;
    // A program's machine may have only some of the store's commands. And a local read at a
    // follower shows writes that are not in the history yet.
    const hasHistory =
      ["watch", "read", "run"].every((type) => type in commands) &&
      (command as ListFields).readConcern !== "local";
    if (!hasHistory) return PAGES_OF_KEYS.collect(call);

    // Most lists fit into one page, which is one read.
    const most = Math.min(wanted, KEYS_PER_PAGE);
    const { result, isLast } = await requestPage(request, command, most);
    if (isLast || result.keys?.length === wanted) return result;

    for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
      const keys = await new Listing(call).read({ followsEachPage: attempt > 1 });
      if (keys !== undefined) return { type: "keys", keys };
    }
    const why =
      "the store changes faster than this list can follow. Try again, or list fewer keys at a time, with a prefix or with most and after";
    throw new RequestFailed(0, "refused", why);
  },
};

/** One attempt to read a list of several pages. */
class Listing {
  readonly #call: ListCall;
  readonly #prefix: string;
  readonly #after: string;
  /** The fields that choose a kind of read, which all requests must share. */
  readonly #readMode: Pick<ListFields, "stale" | "readConcern">;
  readonly #keys = new Set<string>();
  /** The pages have covered the keys up to this one, or all of them once `#isComplete`. */
  #lastKey: string;
  #isComplete = false;
  /** The changes up to here have been applied. */
  #cursor: Cursor = [0, 0];

  constructor(call: ListCall) {
    const { prefix = "", after = "", stale, readConcern } = call.command as ListFields;
    this.#call = call;
    this.#prefix = prefix;
    this.#after = after;
    this.#lastKey = after;
    this.#readMode = { ...(stale && { stale }), ...(readConcern && { readConcern }) };
  }

  /**
   * Returns the keys in order, or undefined if changes were lost. Following them after each page
   * takes more requests, but lets a list run for longer than the history reaches back.
   */
  async read({ followsEachPage }: { followsEachPage: boolean }): Promise<string[] | undefined> {
    this.#cursor = await this.#fetchCursor();
    for (;;) {
      await this.#readPage();
      const isLast = this.#hasEnough();
      if (isLast) await this.#logExpiries();
      if ((isLast || followsEachPage) && !(await this.#catchUp())) return undefined;
      // Changes may delete keys that a limited list has counted on. It then needs another page.
      if (isLast && this.#hasEnough()) return [...this.#keys].sort();
    }
  }

  #hasEnough(): boolean {
    return this.#isComplete || this.#keys.size >= this.#call.wanted;
  }

  #request<Result>(command: Tagged & Record<string, unknown>): Promise<Result> {
    return this.#call.request({ ...command, ...this.#readMode }) as Promise<Result>;
  }

  async #fetchCursor(): Promise<Cursor> {
    return (await this.#request<{ cursor: Cursor }>({ type: "watch" })).cursor;
  }

  async #readPage(): Promise<void> {
    const command = { ...this.#call.command, after: this.#lastKey };
    const { result, isLast } = await requestPage(this.#call.request, command, KEYS_PER_PAGE);
    for (const key of result.keys ?? []) this.#keys.add(key);
    this.#lastKey = result.keys?.at(-1) ?? this.#lastKey;
    this.#isComplete = isLast;
  }

  /**
   * A page hides a key as soon as its time is up, but the history shows that only after a write.
   * A stale read must work without a leader, so it cannot make one.
   */
  async #logExpiries(): Promise<void> {
    const { stale, readConcern } = this.#readMode;
    if (stale || readConcern === "majority") return;
    const { type } = await this.#request<Tagged>({ type: "read", calls: [["DBSIZE"]] });
    if (type === "expired") await this.#call.request(ADVANCE_TIME);
  }

  /** Applies the changes up to now. Returns false if the node does not have them. */
  async #catchUp(): Promise<boolean> {
    const end = await this.#fetchCursor();
    if (isBefore(end, this.#cursor)) return false;
    // A watch waits if no change matches its prefix, so the first request takes all changes. If
    // those do not fit into one answer, skipping the other keys is worth the wait.
    for (let prefix = ""; isBefore(this.#cursor, end); prefix = this.#prefix) {
      const cursor = this.#cursor;
      const result = await this.#request<WatchResult>({ type: "watch", prefix, cursor });
      if (result.type !== "changes" || !isBefore(cursor, result.cursor)) return false;
      // An answer that goes beyond the end may stop in the middle of an atomic write.
      const until = isBefore(end, result.cursor) ? end : result.cursor;
      for (const change of result.changes) if (change.version <= until[0]) this.#apply(change);
      this.#cursor = until;
    }
    return true;
  }

  #apply(change: Change): void {
    if (change.type === "flush") this.#keys.clear();
    else if (change.type !== "put") this.#keys.delete(change.key);
    else if (this.#isCovered(change.key)) this.#keys.add(change.key);
  }

  #isCovered(key: string): boolean {
    return (
      key.startsWith(this.#prefix) &&
      key > this.#after &&
      (this.#isComplete || key <= this.#lastKey)
    );
  }
}
