// A shard's state, and the steps of a transaction on it: begin, prepare, decide and finish.
import { type OwnedRanges, ownedRanges } from "../../partitioning/owned-ranges.ts";
import { type LockTable, lockManager, onKey, type Span } from "../../transactions/lock-manager.ts";
import { type VersionedStore, versionedStore } from "../../transactions/versioned-store.ts";
import type { KeyValue } from "./schema.ts";

interface Commit {
  /** The commit number, or 0 with serializable isolation. */
  readonly at: number;
  /** The other shards, which still have to learn of the commit. */
  readonly shards: number[];
}

/**
 * A transaction whose home is this shard. One without an entry has aborted, or has finished at all
 * shards.
 */
interface HomeTransaction {
  /** Counts the client's heartbeats. If it stops changing, any client may abort the transaction. */
  beat: number;
  committed: Commit | null;
}

export interface Shard {
  ranges: OwnedRanges;
  rows: VersionedStore;
  locks: LockTable;
  /** The writes of each prepared transaction. */
  prepared: Record<string, readonly KeyValue[]>;
  begun: Record<string, HomeTransaction>;
  /** The oldest readable snapshot. Versions for older ones may have been discarded. */
  oldest: number;
}

/** Snapshots stay readable for this many commits. */
const RETAINED_COMMITS = 10_000;

export const elsewhere = { type: "elsewhere" } as const;
export const aborted = { type: "aborted" } as const;
const moving = { type: "moving" } as const;

export const toWaitsResult = (
  locks: LockTable,
  name: string,
): { type: "waits"; for: string[] } => ({
  type: "waits",
  for: lockManager.waits(locks).flatMap(({ from, to }) => (from === name ? [to] : [])),
});

/**
 * Returns the answer to give if the transaction may not lock the span here. In a range that is
 * about to move, only transactions that already hold a lock in it may continue.
 */
export const checkOwnership = (
  { ranges, locks }: Shard,
  name: string,
  span: Span,
): typeof elsewhere | typeof moving | undefined => {
  const state = ownedRanges.stateOf(ranges, span);
  if (state === "served") return undefined;
  if (state === "away") return elsewhere;
  const own = locks.filter((lock) => lock.transaction === name && lock.isGranted);
  return own.some((lock) => ownedRanges.stateOf(ranges, lock) === "closing") ? undefined : moving;
};

/** Reads the rows of a span up to the limits. `until` in the result is where it stopped. */
export const readRows = (
  { rows }: Shard,
  span: Span,
  limits: { readonly rows: number; readonly length: number },
  snapshot?: number,
): { type: "found"; rows: KeyValue[]; until: string | null } => {
  const found: KeyValue[] = [];
  let length = 0;
  for (const { key } of versionedStore.rowsIn(rows, span)) {
    const value = versionedStore.read(rows, key, snapshot);
    if (value === null) continue;
    length += key.length + value.length;
    if (found.length === limits.rows || length > limits.length)
      return { type: "found", rows: found, until: key };
    found.push({ key, value });
  }
  return { type: "found", rows: found, until: span.until };
};

export const begin = ({ begun }: Shard, name: string): void => {
  begun[name] ??= { beat: 0, committed: null };
};

interface PrepareRequest {
  readonly begins: boolean;
  readonly writes: readonly KeyValue[];
  readonly snapshot: number | null;
}

export const prepare = (
  shard: Shard,
  name: string,
  { begins, writes, snapshot }: PrepareRequest,
) => {
  const { locks, rows } = shard;
  for (const { key } of writes) {
    const rejection = checkOwnership(shard, name, onKey(key));
    if (rejection !== undefined) return rejection;
  }
  if (snapshot !== null && snapshot < shard.oldest) return { type: "old" } as const;
  const granted = writes.filter(({ key }) => lockManager.acquire(locks, name, onKey(key), true));
  const hasConflict =
    snapshot !== null && writes.some(({ key }) => versionedStore.isChanged(rows, key, snapshot));
  const answer = granted.length < writes.length ? toWaitsResult(locks, name) : undefined;
  // A snapshot transaction does not queue for locks, because its snapshot could be stale by then.
  if (hasConflict || (snapshot !== null && answer !== undefined)) lockManager.release(locks, name);
  if (hasConflict) return { type: "conflict" } as const;
  if (begins && (snapshot === null || answer === undefined)) begin(shard, name);
  if (answer !== undefined) return answer;
  // A long list of writes arrives in parts, and a part may be repeated.
  const keys = new Set(writes.map(({ key }) => key));
  shard.prepared[name] = [
    ...(shard.prepared[name] ?? []).filter(({ key }) => !keys.has(key)),
    ...writes,
  ];
  return { type: "prepared" } as const;
};

/**
 * Applies the writes as commit number `at`, or discards them if it is null, and releases the locks.
 */
export const finish = (shard: Shard, name: string, at: number | null): void => {
  const writes = shard.prepared[name] ?? [];
  delete shard.prepared[name];
  lockManager.release(shard.locks, name);
  if (at === null) return;
  // With serializable isolation (`at` is 0), old versions are not needed.
  if (at > 0) shard.oldest = Math.max(shard.oldest, at - RETAINED_COMMITS);
  const oldest = at > 0 ? shard.oldest : Number.POSITIVE_INFINITY;
  for (const { key, value } of writes) versionedStore.write(shard.rows, key, { at, value }, oldest);
};

export const getOutcome = ({ begun }: Shard, name: string) => {
  const transaction = begun[name];
  if (transaction === undefined) return aborted;
  if (transaction.committed === null) return { type: "open", beat: transaction.beat } as const;
  return {
    type: "committed" as const,
    at: transaction.committed.at,
    shards: [...transaction.committed.shards],
  };
};

/**
 * Commits the transaction, unless it was aborted. This is the commit point: the outcome no longer
 * depends on the client.
 */
export const decide = (shard: Shard, name: string, { at, shards }: Commit) => {
  const transaction = shard.begun[name];
  if (transaction !== undefined && transaction.committed === null) {
    transaction.committed = { at, shards };
    finish(shard, name, at);
  }
  const outcome = getOutcome(shard, name);
  if (shards.length === 0) delete shard.begun[name];
  return outcome;
};
