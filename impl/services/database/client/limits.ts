// The limits on a transaction's writes, and on the history that shards keep for snapshots.

import { defineLimit } from "../../../runtime/limit.ts";

/** A shard applies a commit in one step, and handles nothing else meanwhile. */
const MAX_WRITTEN_KEYS = 100_000;
/** The most UTF-16 units of keys and values. Every node holds them in memory until the commit. */
const MAX_WRITTEN_LENGTH = 100_000_000;

/** @throws RangeError if a transaction may not write this much. */
export const assertWithinLimits = (keys: number, length: number): void => {
  const advice = "Split it into several transactions.";
  if (keys > MAX_WRITTEN_KEYS)
    throw new RangeError(`a transaction can write at most ${MAX_WRITTEN_KEYS} keys. ${advice}`);
  if (length > MAX_WRITTEN_LENGTH)
    throw new RangeError(
      `a transaction can write at most ${MAX_WRITTEN_LENGTH} UTF-16 units of keys and values. ${advice}`,
    );
};

/** The most UTF-16 units of overwritten and deleted rows that a shard keeps. */
const MAX_HISTORY_LENGTH = defineLimit("database.maxHistoryLength", 64_000_000, { tiny: 0 });

/**
 * Returns the field that limits history, for a command that applies commit number `at`. The limit
 * is part of the command, so that a log replays to the same state whatever the release's limit is.
 */
export const limitHistory = (at: number | null): { maxHistory?: number } =>
  at === null || at === 0 ? {} : { maxHistory: MAX_HISTORY_LENGTH.value };
