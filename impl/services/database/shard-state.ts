// What a shard holds, and how a transaction begins, is prepared and ends there.
import { type OwnedRanges, ownedRanges } from "../../partitioning/owned-ranges.ts";
import { type LockTable, lockManager, onKey, type Span } from "../../transactions/lock-manager.ts";
import { type VersionedStore, versionedStore } from "../../transactions/versioned-store.ts";
import type { KeyValue } from "./schema.ts";

interface Commit {
  /** The number of the commit; 0 where there are no snapshots. */
  readonly at: number;
  /** Those that still have to hear of it. */
  readonly shards: number[];
}

/** A transaction whose home is this shard. Whoever is not listed has aborted, or has ended everywhere. */
interface HomeTransaction {
  /** Its client says now and then that it is alive. If this stays as it is for long, anybody may abort the transaction. */
  beat: number;
  committed: Commit | null;
}

export interface Shard {
  ranges: OwnedRanges;
  rows: VersionedStore;
  locks: LockTable;
  /** What they will write if they commit. */
  prepared: Record<string, readonly KeyValue[]>;
  begun: Record<string, HomeTransaction>;
  /** Older snapshots may lack versions. */
  oldest: number;
}

/** Commits back to which snapshots can be read. */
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

/** Whether the transaction can lock this here: where a range is about to leave, only those who have a lock there go on. */
export const checkOwnership = (
  { ranges, locks }: Shard,
  name: string,
  wanted: Span,
): typeof elsewhere | typeof moving | undefined => {
  const state = ownedRanges.stateOf(ranges, wanted);
  if (state === "served") return undefined;
  if (state === "away") return elsewhere;
  const own = locks.filter((lock) => lock.transaction === name && lock.isGranted);
  return own.some((lock) => ownedRanges.stateOf(ranges, lock) === "closing") ? undefined : moving;
};

/** What rows the span has, as far as the answer may be long. */
export const readRows = (
  { rows }: Shard,
  wanted: Span,
  most: { readonly rows: number; readonly length: number },
  snapshot?: number,
): { type: "found"; rows: KeyValue[]; until: string | null } => {
  const found: KeyValue[] = [];
  let length = 0;
  for (const { key } of versionedStore.rowsIn(rows, wanted)) {
    const value = versionedStore.read(rows, key, snapshot);
    if (value === null) continue;
    length += key.length + value.length;
    if (found.length === most.rows || length > most.length)
      return { type: "found", rows: found, until: key };
    found.push({ key, value });
  }
  return { type: "found", rows: found, until: wanted.until };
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
    const refused = checkOwnership(shard, name, onKey(key));
    if (refused !== undefined) return refused;
  }
  if (snapshot !== null && snapshot < shard.oldest) return { type: "old" } as const;
  const granted = writes.filter(({ key }) => lockManager.acquire(locks, name, onKey(key), true));
  const isLate =
    snapshot !== null && writes.some(({ key }) => versionedStore.isChanged(rows, key, snapshot));
  const answer = granted.length < writes.length ? toWaitsResult(locks, name) : undefined;
  // Nobody stands in line with a snapshot: it could be out of date by then.
  if (isLate || (snapshot !== null && answer !== undefined)) lockManager.release(locks, name);
  if (isLate) return { type: "conflict" } as const;
  if (begins && (snapshot === null || answer === undefined)) begin(shard, name);
  if (answer !== undefined) return answer;
  // A long list comes in parts, and a part can come again.
  const keys = new Set(writes.map(({ key }) => key));
  shard.prepared[name] = [
    ...(shard.prepared[name] ?? []).filter(({ key }) => !keys.has(key)),
    ...writes,
  ];
  return { type: "prepared" } as const;
};

/** The end of a transaction here: it has committed as number `at`, or aborted. */
export const finish = (shard: Shard, name: string, at: number | null): void => {
  const writes = shard.prepared[name] ?? [];
  delete shard.prepared[name];
  lockManager.release(shard.locks, name);
  if (at === null) return;
  // Without snapshots nobody needs old versions.
  if (at > 0) shard.oldest = Math.max(shard.oldest, at - RETAINED_COMMITS);
  const oldest = at > 0 ? shard.oldest : Number.POSITIVE_INFINITY;
  for (const { key, value } of writes) versionedStore.write(shard.rows, key, { at, value }, oldest);
};

export const getOutcome = ({ begun }: Shard, name: string) => {
  const one = begun[name];
  if (one === undefined) return aborted;
  if (one.committed === null) return { type: "open", beat: one.beat } as const;
  return { type: "committed" as const, at: one.committed.at, shards: [...one.committed.shards] };
};

/** The transaction commits, if nobody has aborted it: from here on this is so, whatever happens to its client. */
export const decide = (shard: Shard, name: string, { at, shards }: Commit) => {
  const one = shard.begun[name];
  if (one !== undefined && one.committed === null) {
    one.committed = { at, shards };
    finish(shard, name, at);
  }
  const fate = getOutcome(shard, name);
  if (shards.length === 0) delete shard.begun[name];
  return fate;
};
