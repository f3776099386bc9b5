// A segment is one file of the log. Its frames follow this header:
//
//
//   8 bytes "quorate\n" | u32 format | u32 length of the identity | u32 salt
//   | u64 LSN of the first record | u32 checksum of the previous frame
//   | the identity in MessagePack | u32 checksum of all the above
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import type { Lsn } from "../core.ts";
import { checksum, formatChecksum } from "../crc32c.ts";
import { pack, unpack } from "../msgpack.ts";
import { type Files, type OpenFile, UNFINISHED_SUFFIX } from "./files.ts";
import type { LogIdentity } from "./metadata.ts";

const MAGIC = Buffer.from("quorate\n");
const FORMAT = 1;
const FIXED_HEADER_BYTES = 32;
const MAX_IDENTITY_DEPTH = 8;

export interface SegmentHeader {
  readonly identity: LogIdentity;
  readonly firstLsn: Lsn;
  /** The checksum of the last frame before this segment; 0 if there was none. */
  readonly previous: number;
  readonly salt: number;
  /** The size of the header in bytes, which is the offset of the first frame. */
  readonly size: number;
}

export const createSegmentHeader = (
  identity: LogIdentity,
  firstLsn: Lsn,
  previous: number,
): [header: SegmentHeader, bytes: Buffer] => {
  const name = pack(identity, MAX_IDENTITY_DEPTH);
  const salt = randomBytes(4).readUInt32BE();
  const bytes = Buffer.alloc(FIXED_HEADER_BYTES + name.length + 4);
  bytes.set(MAGIC, 0);
  bytes.writeUInt32BE(FORMAT, 8);
  bytes.writeUInt32BE(name.length, 12);
  bytes.writeUInt32BE(salt, 16);
  bytes.writeBigUInt64BE(BigInt(firstLsn), 20);
  bytes.writeUInt32BE(previous, 28);
  bytes.set(name, FIXED_HEADER_BYTES);
  bytes.writeUInt32BE(checksum(bytes.subarray(0, -4)), bytes.length - 4);
  return [{ identity, firstLsn, previous, salt, size: bytes.length }, bytes];
};

/** An intact header in a format that this version of the library does not know. */
export interface UnknownFormat {
  readonly format: number;
}

/**
 * Returns the header, or a string that describes the damage. All formats share the magic bytes, the
 * length field and the final checksum, so an unknown format can be told from damage.
 */
export const readSegmentHeader = (bytes: Buffer): SegmentHeader | UnknownFormat | string => {
  if (bytes.length < FIXED_HEADER_BYTES + 4) return `${bytes.length} bytes, too few for a header`;
  if (!bytes.subarray(0, MAGIC.length).equals(MAGIC)) return "a file that is not a segment";
  const end = FIXED_HEADER_BYTES + bytes.readUInt32BE(12);
  if (end + 4 > bytes.length) return "a truncated header";
  const declared = bytes.readUInt32BE(end);
  const actual = checksum(bytes.subarray(0, end));
  if (declared !== actual)
    return `a header with checksum ${formatChecksum(declared)}, but its bytes give ${formatChecksum(actual)}`;
  const format = bytes.readUInt32BE(8);
  if (format !== FORMAT) return { format };
  return {
    identity: unpack(bytes.subarray(FIXED_HEADER_BYTES, end), MAX_IDENTITY_DEPTH) as LogIdentity,
    firstLsn: Number(bytes.readBigUInt64BE(20)),
    previous: bytes.readUInt32BE(28),
    salt: bytes.readUInt32BE(16),
    size: end + 4,
  };
};

/** A segment's file, which is named after its first record. */
export interface Segment {
  readonly path: string;
  readonly firstLsn: Lsn;
}

/** The last segment, to which frames are appended. */
export interface TailSegment extends Segment {
  readonly file: OpenFile;
  readonly salt: number;
  /** The offset of the next frame. */
  readonly size: number;
  /** Whether it holds a frame. */
  readonly used: boolean;
  /** The last record's number, in this segment or before it. */
  readonly lsn: Lsn;
  /** The last frame's checksum, in this segment or before it. */
  readonly sum: number;
}

const SEGMENT_NAME = /^segment-(\d{16})\.wal$/;

const segmentName = (firstLsn: Lsn): string => `segment-${String(firstLsn).padStart(16, "0")}.wal`;

/** Returns the LSN in a segment's file name, or undefined for any other name. */
export const parseSegmentName = (name: string): Lsn | undefined => {
  const digits = SEGMENT_NAME.exec(name)?.[1];
  return digits === undefined ? undefined : Number(digits);
};

/**
 * Durably creates the segment that follows record `lsn`. The file gets its final name only after
 * its header is synced, so a crash never leaves a segment with an unreadable header.
 */
export const createSegment = async (
  files: Files,
  directory: string,
  identity: LogIdentity,
  lsn: Lsn,
  sum: number,
): Promise<TailSegment> => {
  const firstLsn = lsn + 1;
  const path = join(directory, segmentName(firstLsn));
  const [{ salt, size }, bytes] = createSegmentHeader(identity, firstLsn, sum);
  const file = await files.open(path + UNFINISHED_SUFFIX, "new");
  try {
    await file.write(bytes, 0);
    await file.sync();
    await files.rename(path + UNFINISHED_SUFFIX, path);
    await files.syncFolder(directory);
  } catch (error) {
    await file.close().catch(() => {});
    throw error;
  }
  return { path, firstLsn, file, salt, size, used: false, lsn, sum };
};
