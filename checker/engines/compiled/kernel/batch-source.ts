// The text of how the kernel stores what is expanded for it in batches.
import type { InternedStep } from "../memo/action-instances.ts";

/** Expands states at which there is nothing to report, counts their steps, and checks the properties of their successors. */
export interface BatchExpander {
  /**
   * Returns how many of these states it has expanded; their successors are at most `room`. If it has not expanded all, the caller
   * must expand the next one itself. Filtered, it leaves out successors that it has met a little before.
   */
  expand(from: number, to: number, room: number, isFiltered: boolean): number;
  /** The same of states that were expanded before, in a model with liveness: no filter, no properties, and a tag for each successor. */
  expandAgain(from: number, to: number): number;
  readonly tags: Int32Array;
  /** By tag. It only grows, until another list takes its place. */
  readonly steps: readonly InternedStep[];
  /** How many successors there are, their words, and their parents' places in the batch. */
  readonly returned: number;
  readonly successors: Int32Array;
  readonly parents: Int32Array;
  /** Throws what a property threw at the state that was left. A property that depends on chance may not throw it twice. */
  rethrow(): void;
  /** Successors that were returned so far may not have been stored. */
  forgetRecent(): void;
  /** The place in the batch of the state at which a property never returned; otherwise 0. */
  readonly ahead: number;
}

export const batchSource = (words: number): string => `
  let batches;
  /** Tables do not grow here, and no limit is reached: the state that has no room is expanded by itself. */
  function runBatch(to) {
    const room = Math.min(most, capacity - batch, mostInTable - batch) - count;
    if (room <= 0) return false;
    at = -1;
    const expanded = batches.expand(head, to, room, true);
    insertBatch(batches.successors, batches.parents, batches.returned);
    staged = settled = 0;
    head += expanded;
    if (head < to) { expand(); if (!isFull) batches.rethrow(); }
    return true;
  }
  /** A batch of the state at hand must give what is staged, and count what was counted since the counts were as given. */
  function compareBatch(counts) {
    const expected = counts.map(([counted]) => counted.slice());
    for (const [counted, before] of counts) counted.set(before);
    at = -1;
    if (batches.expand(head, head + 1, Infinity, false) === 1) {
      const areCounted = counts.every(([counted], i) => counted.every((n, j) => n === expected[i][j]));
      const areStaged = batches.returned === staged && B.subarray(0, staged * ${words}).every((word, i) => word === batches.successors[i]);
      if (!areCounted || !areStaged) disagree();
    }
    counts.forEach(([counted], i) => counted.set(expected[i]));
    load(head);
  }`;
