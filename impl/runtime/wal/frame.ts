// The on-disk format of a frame. A frame holds one batch of records, and takes one fdatasync:
//
//
//   u32 length of the records | u32 count | u64 LSN of the first record
//   | u32 checksum of the previous frame | u32 checksum of the records
//   | u32 checksum of the fields so far | the records, each in MessagePack
//
// The last checksum identifies the frame. The next frame repeats it, which chains the frames.
// Checksums are seeded with the segment's salt, a random number that no client sees. So neither
// data that a client put into a record nor a block of a deleted file can pass for a frame.
import type { Lsn } from "../core.ts";
import { checksum } from "../crc32c.ts";
import { EncodeError, pack, unpackAll } from "../msgpack.ts";
import { LogError } from "./log-error.ts";

export const FRAME_HEADER_BYTES = 28;

/** The largest upper 32 bits that an LSN can have as a safe integer. */
const MAX_LSN_HIGH_WORD = 0x1fffff;

export interface FrameHeader {
  /** The total size of the records, in bytes. */
  readonly length: number;
  readonly count: number;
  readonly firstLsn: Lsn;
  /** The checksum of the previous frame, which may be in an earlier segment. 0 for the first. */
  readonly previous: number;
  readonly recordsSum: number;
  readonly sum: number;
}

/** Returns the bytes of a frame, and its checksum. */
export const encodeLogFrame = (
  records: readonly Uint8Array[],
  firstLsn: Lsn,
  previous: number,
  salt: number,
): { readonly bytes: Buffer; readonly sum: number } => {
  const bytes = Buffer.concat([Buffer.alloc(FRAME_HEADER_BYTES), ...records]);
  bytes.writeUInt32BE(bytes.length - FRAME_HEADER_BYTES, 0);
  bytes.writeUInt32BE(records.length, 4);
  bytes.writeBigUInt64BE(BigInt(firstLsn), 8);
  bytes.writeUInt32BE(previous, 16);
  bytes.writeUInt32BE(checksum(bytes.subarray(FRAME_HEADER_BYTES), salt), 20);
  const sum = checksum(bytes.subarray(0, 24), salt);
  bytes.writeUInt32BE(sum, 24);
  return { bytes, sum };
};

/** Returns the header at this offset if it is valid. Zeros never are, as a frame is not empty. */
export const readFrameHeader = (
  bytes: Buffer,
  offset: number,
  salt: number,
): FrameHeader | undefined => {
  if (offset + FRAME_HEADER_BYTES > bytes.length) return undefined;
  const length = bytes.readUInt32BE(offset);
  const count = bytes.readUInt32BE(offset + 4);
  if (count === 0 || count > length || bytes.readUInt32BE(offset + 8) > MAX_LSN_HIGH_WORD)
    return undefined;
  const sum = bytes.readUInt32BE(offset + 24);
  if (sum !== checksum(bytes.subarray(offset, offset + 24), salt)) return undefined;
  const firstLsn = Number(bytes.readBigUInt64BE(offset + 8));
  return {
    length,
    count,
    firstLsn,
    previous: bytes.readUInt32BE(offset + 16),
    recordsSum: bytes.readUInt32BE(offset + 20),
    sum,
  };
};

/** Returns the bytes of a frame's records, or undefined if they are truncated or damaged. */
export const readFramePayload = (
  bytes: Buffer,
  offset: number,
  header: FrameHeader,
  salt: number,
): Buffer | undefined => {
  const start = offset + FRAME_HEADER_BYTES;
  if (start + header.length > bytes.length) return undefined;
  const records = bytes.subarray(start, start + header.length);
  return checksum(records, salt) === header.recordsSum ? records : undefined;
};

/** The maximum nesting of arrays and objects in a record. */
const MAX_RECORD_DEPTH = 64;

/** Encodes a record. It rejects any value that would be read back as something else. */
export const encodeRecord = (record: unknown): Uint8Array => {
  try {
    return pack(record, MAX_RECORD_DEPTH);
  } catch (error) {
    throw error instanceof EncodeError
      ? new LogError("misuse", `the record${error.where} ${error.message}. ${PLAIN_JSON_ADVICE}`)
      : error;
  }
};

/** Decodes a frame's records. With a valid checksum, only a bug here can make this throw. */
export const decodeRecords = (bytes: Uint8Array): unknown[] => unpackAll(bytes, MAX_RECORD_DEPTH);

const PLAIN_JSON_ADVICE =
  "A record must be plain JSON: null, booleans, finite numbers, strings, arrays and objects.";
