// A shard's state has two forms. `Shard` is plain data, which snapshots hold in every release.
// `ShardTables` are the indexed structures that commands work on. Once they are built, the large
// fields of the `Shard` become getters that list them.
import { dictionary } from "../../kit/fields.ts";
import type { OwnedRanges } from "../../partitioning/range-partitioning/owned-ranges.ts";
import { IndexedRows } from "../../transactions/indexed-rows.ts";
import type { VersionedStore } from "../../transactions/snapshot-isolation/versioned-store.ts";
import { IndexedLocks } from "../../transactions/two-phase-locking/indexed-locks.ts";
import type { LockTable, Span } from "../../transactions/two-phase-locking/lock-manager.ts";
import type { HasDependencies } from "./dependencies.ts";
import type { KeyValue } from "./schema.ts";

export interface Commit {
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

export interface Shard extends HasDependencies {
  ranges: OwnedRanges;
  rows: VersionedStore;
  locks: LockTable;
  /** The writes of each prepared transaction. */
  prepared: Record<string, readonly KeyValue[]>;
  begun: Record<string, HomeTransaction>;
  /** The oldest readable snapshot. Versions for older ones may have been discarded. */
  oldest: number;
}

export interface ShardTables {
  readonly rows: IndexedRows;
  readonly locks: IndexedLocks;
  /** The values that each prepared transaction writes, by key. */
  readonly prepared: Map<string, Map<string, string | null>>;
}

const ALL_KEYS: Span = { from: "", until: null };

const tablesByShard = new WeakMap<Shard, ShardTables>();

const listPrepared = ({ prepared }: ShardTables): Shard["prepared"] => {
  const lists: Shard["prepared"] = dictionary();
  for (const [name, writes] of prepared)
    lists[name] = Array.from(writes, ([key, value]) => ({ key, value }));
  return lists;
};

/** Returns the shard's tables, and builds them on first use. */
export const getTables = (shard: Shard): ShardTables => {
  const known = tablesByShard.get(shard);
  if (known !== undefined) return known;
  const tables: ShardTables = {
    rows: new IndexedRows(shard.rows),
    locks: new IndexedLocks(shard.locks),
    prepared: new Map(
      Object.entries(shard.prepared).map(([name, writes]) => [
        name,
        new Map(writes.map(({ key, value }) => [key, value])),
      ]),
    ),
  };
  // Earlier releases left history behind, which a node that replays the same log does not have.
  tables.rows.collect(shard.oldest);
  tablesByShard.set(shard, tables);
  Object.defineProperties(shard, {
    rows: { enumerable: true, get: () => [...tables.rows.rowsIn(ALL_KEYS)] },
    locks: { enumerable: true, get: () => tables.locks.toTable() },
    prepared: { enumerable: true, get: () => listPrepared(tables) },
  });
  return tables;
};
