import type { Lsn } from "../core.ts";
import type { Files } from "./files.ts";
import { encodeLogFrame, FRAME_HEADER_BYTES } from "./frame.ts";
import type { LogIdentity } from "./metadata.ts";
import { writeDiscarded } from "./metadata.ts";
import { createSegment, type Segment, type TailSegment } from "./segment.ts";

/** Writes to the segments of a log: one call at a time, and none after one that failed. */
export interface SegmentWriter {
  /** One frame of these records, on disk when done: returns the number of the last. */
  write(records: readonly Uint8Array[]): Promise<Lsn>;
  /** Deletes the segments that hold no record after this one; never the last segment. */
  discard(upTo: Lsn): Promise<void>;
  /** Cuts off the zeros that were written ahead. */
  trim?(): Promise<void>;
  close(): Promise<void>;
}

export interface WriterOptions {
  readonly files: Files;
  readonly directory: string;
  readonly identity: LogIdentity;
  /** A segment that would become longer than this is followed by another. */
  readonly segmentBytes: number;
  /** See `LogOptions`. */
  readonly aheadBytes?: number;
}

/** Zeros are written for so many more frames of the same length, and not if there is room for only a few. */
const [MAX_PREALLOCATED_FRAMES, MIN_PREALLOCATED_FRAMES] = [256, 4];

export const createSegmentWriter = (
  place: WriterOptions,
  sealed: readonly Segment[],
  last: TailSegment,
): SegmentWriter => {
  const { files, directory, identity, segmentBytes, aheadBytes = 0 } = place;
  const before = [...sealed];
  let tail = last;
  /** Bytes of zeros behind the last frame. */
  let zeros = 0;

  const withZeros = (frame: Buffer): Buffer => {
    zeros -= frame.length;
    if (zeros >= 0) return frame;
    zeros = Math.min(
      MAX_PREALLOCATED_FRAMES * frame.length,
      aheadBytes,
      segmentBytes - tail.size - frame.length,
    );
    if (zeros < MIN_PREALLOCATED_FRAMES * frame.length) zeros = 0;
    return zeros === 0 ? frame : Buffer.concat([frame], frame.length + zeros);
  };

  const trim = async (): Promise<void> => {
    if (zeros === 0) return;
    await tail.file.truncate(tail.size);
    await tail.file.sync();
    zeros = 0;
  };

  const roll = async (): Promise<void> => {
    await trim();
    // All of the old one is on disk, since every frame is synced: so no segment but the last can have a torn tail.
    const next = await createSegment(files, directory, identity, tail.lsn, tail.sum);
    await tail.file.close();
    before.push({ path: tail.path, firstLsn: tail.firstLsn });
    tail = next;
  };

  return {
    write: async (records) => {
      const length = records.reduce((sum, record) => sum + record.length, FRAME_HEADER_BYTES);
      if (tail.used && tail.size + length > segmentBytes) await roll();
      const { bytes, sum } = encodeLogFrame(records, tail.lsn + 1, tail.sum, tail.salt);
      await tail.file.write(withZeros(bytes), tail.size);
      await tail.file.sync();
      const { path, firstLsn, file, salt, size, lsn } = tail;
      tail = {
        path,
        firstLsn,
        file,
        salt,
        size: size + length,
        used: true,
        lsn: lsn + records.length,
        sum,
      };
      return tail.lsn;
    },
    discard: async (upTo) => {
      const all = [...before, tail];
      const kept = all.findLastIndex(({ firstLsn }) => firstLsn <= upTo + 1);
      if (kept < 1) return;
      await writeDiscarded(files, directory, all[kept].firstLsn - 1);
      for (const { path } of all.slice(0, kept)) {
        await files.remove(path);
        // Before the next one goes: were they to vanish in another order, a gap would be left in the middle.
        await files.syncFolder(directory);
        before.shift();
      }
    },
    trim,
    close: () => tail.file.close(),
  };
};
