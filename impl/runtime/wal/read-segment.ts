// Reads the frames of one segment, and decides whether a bad frame is torn or corrupt.
//
// A torn frame was being written when the machine stopped, and was never acknowledged. A corrupt
// frame was durable and has been damaged since. Frames are written one at a time, each after the
// previous one was synced. So a valid header anywhere after a bad frame proves that the bad frame
// was durable, and is corrupt. However the pages of one batch were reordered on their way to the
// disk, no page of a later batch can be there, so a crash never looks like corruption.
//
// The search tries every offset, because the bad frame's length cannot be trusted. A header needs
// no chain to be believed, since its checksum is seeded with the segment's salt, and its own
// records may be torn. A tail of zeros, left by a file system that grew the file before it wrote
// the data, contains no header and counts as torn.
//
// Limit: if the very last frame was durable and has decayed since, it looks torn.
import type { Lsn } from "../core.ts";
import { formatChecksum } from "../crc32c.ts";
import { decodeRecords, FRAME_HEADER_BYTES, readFrameHeader, readFramePayload } from "./frame.ts";
import type { SegmentHeader } from "./segment.ts";

export interface SegmentContents {
  readonly records: readonly unknown[];
  /** The number of the last record, in this segment or before it. */
  readonly lastLsn: Lsn;
  /** The checksum of the last frame, in this segment or before it. */
  readonly sum: number;
  /** The offset of the last frame, if there is any. */
  readonly lastFrame?: number;
  /** The offset after the last valid frame, or after the header if there is none. */
  readonly end: number;
  /** Describes what follows `end`. `whole` means that nothing does. */
  readonly ending: SegmentEnding;
}

export type SegmentEnding =
  | { readonly kind: "whole" }
  | { readonly kind: "torn"; readonly why: string }
  | { readonly kind: "corrupt"; readonly why: string };

/** Reads the frames of a segment, up to the first invalid one. */
export const readSegment = (
  bytes: Buffer,
  { firstLsn, previous, salt, size }: SegmentHeader,
): SegmentContents => {
  const records: unknown[] = [];
  let sum = previous;
  let end = size;
  let lastFrame: number | undefined;
  const contents = (ending: SegmentEnding): SegmentContents => ({
    records,
    lastLsn: firstLsn + records.length - 1,
    sum,
    ...(lastFrame === undefined ? {} : { lastFrame }),
    end,
    ending,
  });
  while (end < bytes.length) {
    const frame = readFrame(bytes, end, salt, firstLsn + records.length, sum);
    if (frame.kind !== "frame") return contents(frame);
    for (const record of frame.records) records.push(record);
    sum = frame.sum;
    lastFrame = end;
    end = frame.end;
  }
  return contents({ kind: "whole" });
};

type FrameResult =
  | {
      readonly kind: "frame";
      readonly records: unknown[];
      readonly sum: number;
      readonly end: number;
    }
  | SegmentEnding;

const readFrame = (
  bytes: Buffer,
  offset: number,
  salt: number,
  lsn: Lsn,
  previous: number,
): FrameResult => {
  const header = readFrameHeader(bytes, offset, salt);
  if (!header) return classifyBadFrame(bytes, offset, salt, "no valid frame header");
  // A crash cannot leave a valid frame in the wrong position.
  if (header.firstLsn !== lsn)
    return { kind: "corrupt", why: `a frame that starts with record ${header.firstLsn}` };
  if (header.previous !== previous)
    return {
      kind: "corrupt",
      why: `a frame that followed one with checksum ${formatChecksum(header.previous)}`,
    };
  const payload = readFramePayload(bytes, offset, header, salt);
  if (!payload)
    return classifyBadFrame(
      bytes,
      offset,
      salt,
      "records that are truncated or have a wrong checksum",
    );
  const records = tryDecodeRecords(payload);
  if (records?.length !== header.count)
    return { kind: "corrupt", why: "a frame with a valid checksum but invalid records" };
  return {
    kind: "frame",
    records,
    sum: header.sum,
    end: offset + FRAME_HEADER_BYTES + header.length,
  };
};

const classifyBadFrame = (
  bytes: Buffer,
  offset: number,
  salt: number,
  why: string,
): SegmentEnding => {
  for (let later = offset + 1; later + FRAME_HEADER_BYTES <= bytes.length; later++)
    if (readFrameHeader(bytes, later, salt))
      return {
        kind: "corrupt",
        why: `${why}, though a later frame at byte ${later} proves that it was on disk`,
      };
  return { kind: "torn", why };
};

const tryDecodeRecords = (payload: Uint8Array): unknown[] | undefined => {
  try {
    return decodeRecords(payload);
  } catch {
    return undefined;
  }
};
