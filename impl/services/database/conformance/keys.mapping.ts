// The keys of a conformance run. Every range begins at one of them, so the models can treat each key
// on its own, and need none of the database's code for ranges.
import type { Span } from "../../../transactions/two-phase-locking/lock-manager.ts";

/** The keys that every run has. With 2 or 3 shards, some begin an initial range. */
export const KEYS: readonly string[] = ["b", "i", "n", "r", "w"];

export const isInSpan = (key: string, { from, until }: Span): boolean =>
  from <= key && (until === null || key < until);

export const listKeysIn = (keys: readonly string[], span: Span): string[] =>
  keys.filter((key) => isInSpan(key, span));
