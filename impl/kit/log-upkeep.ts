// Keeps a restart from needing more disk or heap than the node needed while it ran.
import { pack } from "../runtime/msgpack.ts";
import { requireFreeSpace } from "../runtime/server/disk-space.ts";
import type { LogUpkeep } from "../runtime/server/running-node.ts";
import { readFreeBytes } from "../runtime/wal/real-files.ts";
import { prepareHandlers, type RuntimeTypes } from "./create-core.ts";
import { type FragmentRecord, isFragment } from "./fragments.ts";
import { UnsavableStateError } from "./machine/capture.ts";
import type { NodeMemory } from "./node-memory.ts";
import type { Protocol } from "./protocol.ts";
import type { Schema, Tagged } from "./schema.ts";
import { sizeLimits } from "./size-limits.ts";
import { ABANDONED_RECORD, isWrapper, SPEEDUP, takeCheckpoint } from "./streamed-checkpoint.ts";
import { estimateSize } from "./values.ts";

/** Less than this part of a checkpoint's slack is not worth a copy of the log's tail. */
const MIN_ABANDONED_RATIO = 1 / 16;

/** Room for the preallocated end of the log, and for the small files beside it. */
const SPARE_BYTES = 2 ** 21;

/** Sizes are counted in characters, and one can take this many bytes as escaped JSON. */
const MAX_BYTES_PER_CHARACTER = 6;

/** A buffer and its getter would take as much of the heap as a shorter text. */
const MIN_OFF_HEAP_LENGTH = 512;

const MAX_RECORD_DEPTH = 64;

export interface KitLogUpkeep<W extends Schema, S> extends LogUpkeep<RuntimeTypes<W, S>> {
  /** @throws LogError if a checkpoint would not fit on the disk. */
  requireSpace(memory: NodeMemory<unknown>): void;
}

export const createLogUpkeep = <W extends Schema, S>(
  protocol: Protocol<W, S>,
  data: string,
): KitLogUpkeep<W, S> => {
  /** Returns the bytes of a checkpoint, and of the writes that may happen during it. */
  const measureCheckpoint = ({ state }: NodeMemory<unknown>): number => {
    let bytes = 0;
    for (const record of takeCheckpoint(prepareHandlers(protocol), state as S))
      bytes += pack(record, MAX_RECORD_DEPTH).length;
    return (1 + 1 / SPEEDUP) * bytes + SPARE_BYTES;
  };
  return {
    prepareRecord: moveTextOffHeap,
    findReplacements: findAbandonedRecords,
    measureNeededSpace: (memory) => measureCheckpoint(memory) + measureGrowth(memory),
    requireSpace: (memory) => {
      // Measuring pauses the node, so it is skipped if there is plenty of room.
      const plenty = MAX_BYTES_PER_CHARACTER * (memory.bytes?.log ?? Number.POSITIVE_INFINITY);
      if (readFreeBytes(data) >= plenty) return;
      try {
        requireFreeSpace(data, measureCheckpoint(memory));
      } catch (error) {
        // The checkpoint will meet the same problem, and report it.
        if (!(error instanceof UnsavableStateError)) throw error;
      }
    },
  };
};

/** Returns how much the log grows before its next checkpoint begins. */
const measureGrowth = ({ bytes, streaming, rewriting }: NodeMemory<unknown>): number => {
  if (streaming !== undefined || rewriting !== null) return 0;
  const { slackBytes } = sizeLimits;
  return bytes ? Math.max(0, 2 * bytes.checkpoint + slackBytes - bytes.log) : slackBytes;
};

interface RecordWithText extends Tagged {
  /** A protocol that embeds another wraps its records, and so does a streamed checkpoint. */
  readonly record?: RecordWithText | null;
  readonly entries?: readonly object[];
}

/**
 * Snapshots and bundles make up most of a log, and a replay parses each of them once. So their text
 * waits in buffers, which do not count toward the heap's limit.
 */
const moveTextOffHeap = (record: RecordWithText): void => {
  if (record.type === "SnapshotPart") moveFieldOffHeap(record, "text");
  else if (record.type === "Bundles" && Array.isArray(record.entries))
    for (const entry of record.entries) moveFieldOffHeap(entry, "bundle");
  else if (typeof record.record === "object" && record.record !== null)
    moveTextOffHeap(record.record);
};

const moveFieldOffHeap = (holder: object, field: string): void => {
  const text: unknown = Reflect.get(Object(holder), field);
  if (typeof text !== "string" || text.length < MIN_OFF_HEAP_LENGTH) return;
  const bytes = Buffer.from(text);
  Object.defineProperty(holder, field, { enumerable: true, get: () => bytes.toString() });
};

/**
 * Finds what interrupted checkpoints have left after the last complete one: streamed records without
 * an end, and incomplete runs of fragments. A replay ignores both.
 */
export const findAbandonedRecords = (records: readonly Tagged[]): Map<number, Tagged> => {
  let abandoned: number[] = [];
  let run: number[] = [];
  // The records before the first `begin` belong to a checkpoint whose start was discarded.
  let hasBegun = false;
  for (const [position, record] of records.entries()) {
    if (isFragment(record)) {
      if (record.index === 0) abandoned = abandoned.concat(run.splice(0));
      if (record.index !== run.length || run.push(position) < record.count) continue;
      // The first fragment holds the small fields of its record.
      const { value } = records[run[0]] as FragmentRecord;
      if (hasBegun && isWrapper(value as Tagged)) abandoned = abandoned.concat(run);
      run = [];
    } else if (isWrapper(record)) {
      hasBegun ||= record.step === "begin";
      if (record.step === "end") [abandoned, run, hasBegun] = [[], [], false];
      else if (hasBegun) abandoned.push(position);
    }
  }
  const positions = abandoned.concat(run);
  const size = positions.reduce((sum, position) => sum + estimateSize(records[position]), 0);
  return new Map(
    size < MIN_ABANDONED_RATIO * sizeLimits.slackBytes
      ? []
      : positions.map((at) => [at, ABANDONED_RECORD]),
  );
};
