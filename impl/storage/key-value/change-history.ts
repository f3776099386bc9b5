// The latest changes to a store, for `watch`. Each node keeps its own history in memory. It starts
// at the snapshot that the node loaded, and is not part of the replicated state.
import { getUsableHeapBytes } from "../../runtime/heap.ts";
import { defineLimit } from "../../runtime/limit.ts";

/** A change to the store. */
export type Change =
  | {
      readonly type: "put";
      readonly version: number;
      readonly key: string;
      readonly value: string;
      readonly expires?: number;
    }
  | { readonly type: "delete"; readonly version: number; readonly key: string }
  /** An expiry has no version of its own. It has that of the last change before it. */
  | { readonly type: "expire"; readonly version: number; readonly key: string }
  /** All keys were deleted. */
  | { readonly type: "flush"; readonly version: number };

/**
 * A place in the sequence of changes, which is the same on all nodes: after the change with
 * `version`, and after the first `expiries` expiries that followed it.
 */
export type Cursor = readonly [version: number, expiries: number];

export const isBefore = (a: Cursor, b: Cursor): boolean => (a[0] - b[0] || a[1] - b[1]) < 0;

export const MAX_RETAINED_CHANGES = defineLimit("watch.maxRetainedChanges", 20_000, { tiny: 1 });
/** In characters of keys and values. A small heap allows less. */
export const MAX_RETAINED_CHANGE_SIZE = defineLimit(
  "watch.maxRetainedChangeSize",
  Math.min(2 ** 25, getUsableHeapBytes() / 32),
  { tiny: 10 },
);

const MILESTONES_PER_HISTORY = 8;

const MAX_CHANGES_PER_PAGE = defineLimit("watch.maxChangesPerPage", 10_000, { tiny: 1 });
const PAGE_SIZE = defineLimit("watch.pageSize", 2 ** 18, { tiny: 1 });

const measureChange = (change: Change): number =>
  (change.type === "flush" ? 0 : change.key.length) +
  (change.type === "put" ? change.value.length : 0);

export class ChangeHistory {
  /** The retained changes are those from `#first` on. */
  #changes: (Change | undefined)[] = [];
  /** For each change, the second part of the cursor after it. */
  #expiries: number[] = [];
  #first = 0;
  /** The size of each change. Measuring an old one again would fetch its text from memory. */
  #sizes: number[] = [];
  #size = 0;
  /** The cursor before the oldest retained change. */
  start: Cursor;
  /**
   * Moves to the latest change whenever an eighth of the history's capacity has been added. A watch
   * that waits must then catch up, or changes to other keys would push its cursor out of the history.
   */
  milestone: Cursor;
  /** The part of the capacity that has been added since `milestone`. */
  #shareSinceMilestone = 0;
  /** The store has skipped the versions between these two. */
  gap: readonly [before: number, after: number] = [0, 0];

  constructor(start: Cursor) {
    this.start = start;
    this.milestone = start;
  }

  add(change: Change, expiries: number): void {
    this.#changes.push(change);
    this.#expiries.push(expiries);
    const size = measureChange(change);
    this.#sizes.push(size);
    this.#size += size;
    this.#shareSinceMilestone += Math.max(
      1 / MAX_RETAINED_CHANGES.value,
      size / MAX_RETAINED_CHANGE_SIZE.value,
    );
    if (this.#shareSinceMilestone >= 1 / MILESTONES_PER_HISTORY) {
      this.milestone = [change.version, expiries];
      this.#shareSinceMilestone = 0;
    }
    while (
      this.#changes.length - this.#first > MAX_RETAINED_CHANGES.value ||
      this.#size > MAX_RETAINED_CHANGE_SIZE.value
    ) {
      this.start = this.#cursorAfter(this.#first);
      this.#size -= this.#sizes[this.#first];
      this.#changes[this.#first++] = undefined;
    }
    if (this.#first < MAX_RETAINED_CHANGES.value) return;
    this.#changes = this.#changes.slice(this.#first);
    this.#expiries = this.#expiries.slice(this.#first);
    this.#sizes = this.#sizes.slice(this.#first);
    this.#first = 0;
  }

  #cursorAfter(index: number): Cursor {
    return [(this.#changes[index] as Change).version, this.#expiries[index]];
  }

  #findFirstAfter(cursor: Cursor): number {
    let [low, high] = [this.#first, this.#changes.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (isBefore(cursor, this.#cursorAfter(middle))) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  /** Returns the keys of the changes after `cursor`, or "all" if one of them is a flush. */
  listKeys(cursor: Cursor): string[] | "all" {
    const keys: string[] = [];
    for (const change of this.#changes.slice(this.#findFirstAfter(cursor)) as Change[]) {
      if (change.type === "flush") return "all";
      keys.push(change.key);
    }
    return keys;
  }

  /** Returns a page of the changes after `cursor`. `next` is undefined if it is the last page. */
  read(cursor: Cursor, prefix: string): { changes: Change[]; next: Cursor | undefined } {
    const low = this.#findFirstAfter(cursor);
    const changes: Change[] = [];
    let size = 0;
    for (let index = low; index < this.#changes.length; index++) {
      if (size >= PAGE_SIZE.value || index - low === MAX_CHANGES_PER_PAGE.value)
        return { changes, next: this.#cursorAfter(index - 1) };
      const change = this.#changes[index] as Change;
      if (change.type !== "flush" && !change.key.startsWith(prefix)) continue;
      changes.push(change);
      size += measureChange(change);
    }
    return { changes, next: undefined };
  }
}
