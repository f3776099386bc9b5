// Streams a shard's state in small chunks, for snapshots and digests that do not pause the node.

import { defineLimit } from "../../runtime/limit.ts";
import type { Row } from "../../transactions/snapshot-isolation/versioned-store.ts";
import type { LockTable } from "../../transactions/two-phase-locking/lock-manager.ts";
import type { KeyValue } from "./schema.ts";
import { getTables, type Shard } from "./shard-tables.ts";

type ShardChunk =
  | ({ readonly type: "header" } & Pick<Shard, "ranges" | "begun" | "oldest" | "after">)
  | { readonly type: "locks"; readonly locks: LockTable }
  | { readonly type: "prepared"; readonly transaction: string; readonly writes: KeyValue[] }
  /** A row with a long history is split, and continues in the next entries. */
  | { readonly type: "rows"; readonly rows: Row[] };

/** A chunk ends once it has about this many characters. */
const CHUNK_LENGTH = defineLimit("database.chunkLength", 65_536, { tiny: 1 });
/** The number of characters that are counted for the field names and punctuation of an item. */
const ITEM_OVERHEAD = 50;

/** Groups items into lists of about `CHUNK_LENGTH`. It yields at least one, which may be empty. */
function* groupByLength<T>(items: Iterable<T>, measure: (item: T) => number): Iterable<T[]> {
  let group: T[] = [];
  let length = 0;
  for (const item of items) {
    if (length >= CHUNK_LENGTH.value) {
      yield group;
      group = [];
      length = 0;
    }
    group.push(item);
    length += ITEM_OVERHEAD + measure(item);
  }
  yield group;
}

const measureValue = ({ value }: { readonly value: string | null }): number => value?.length ?? 0;
const measureRow = ({ key, versions }: Row): number =>
  versions.reduce((sum, version) => sum + ITEM_OVERHEAD + measureValue(version), key.length);

function* splitLongRows(rows: Iterable<Row>): Iterable<Row> {
  for (const row of rows) {
    if (row.versions.length === 1) yield row;
    else
      for (const versions of groupByLength(row.versions, measureValue))
        yield { key: row.key, versions };
  }
}

function* save(shard: Shard): Iterable<ShardChunk> {
  // Capture everything before the first chunk, because commands run between chunks.
  const rows = getTables(shard).rows.captureRows();
  const { ranges, begun, oldest, after, locks, prepared } = shard;
  yield structuredClone({ type: "header", ranges, begun, oldest, after });
  for (const group of groupByLength(locks, ({ from }) => 2 * from.length + ITEM_OVERHEAD))
    yield { type: "locks", locks: group };
  for (const [transaction, all] of Object.entries(prepared))
    for (const writes of groupByLength(all, (write) => write.key.length + measureValue(write)))
      yield { type: "prepared", transaction, writes };
  for (const group of groupByLength(splitLongRows(rows), measureRow))
    yield { type: "rows", rows: group };
}

const load = (shard: Shard, chunk: ShardChunk): void => {
  const { rows, locks, prepared } = getTables(shard);
  if (chunk.type === "header") {
    shard.ranges = chunk.ranges;
    shard.oldest = chunk.oldest;
    if (chunk.after !== undefined) shard.after = chunk.after;
    Object.assign(shard.begun, chunk.begun);
  } else if (chunk.type === "locks") locks.restore(chunk.locks);
  else if (chunk.type === "prepared") {
    const values = prepared.get(chunk.transaction) ?? new Map<string, string | null>();
    for (const { key, value } of chunk.writes) values.set(key, value);
    prepared.set(chunk.transaction, values);
  } else for (const row of chunk.rows) rows.append(row);
};

export const shardChunks = { save, load };
