// One frame holds the records of one batch, which becomes durable by one fdatasync:
//   u32 length of the records | u32 how many | u64 number of the first | u32 checksum of the frame before
//   | u32 checksum of the records | u32 checksum of all that so far | the records, each as MessagePack
// The last checksum is the frame's: it is what the next frame names, so that frames are chained. Checksums start from the
// segment's salt, a random number that no client ever sees: what a client had written into a record cannot pass for a frame, nor
// can a block of a file that was deleted.
import type { Lsn } from "../core.ts";
import { checksum } from "../crc32c.ts";
import { EncodeError, pack, unpackAll } from "../msgpack.ts";
import { LogError } from "./log-error.ts";

export const FRAME_HEADER_BYTES = 28;

/** The upper half of a record's number, which is a safe integer. */
const MAX_LSN_HIGH_WORD = 0x1fffff;

export interface FrameHeader {
  /** Bytes of its records. */
  readonly length: number;
  readonly count: number;
  readonly firstLsn: Lsn;
  /** The checksum of the frame before it, in whichever segment that is; 0 before the first. */
  readonly previous: number;
  readonly recordsSum: number;
  readonly sum: number;
}

/** A frame, and its checksum. */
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

/** The header that starts here; nothing if these bytes are none. Zeros are none, since a frame holds a record. */
export const readFrameHeader = (
  bytes: Buffer,
  at: number,
  salt: number,
): FrameHeader | undefined => {
  if (at + FRAME_HEADER_BYTES > bytes.length) return undefined;
  const length = bytes.readUInt32BE(at);
  const count = bytes.readUInt32BE(at + 4);
  if (count === 0 || count > length || bytes.readUInt32BE(at + 8) > MAX_LSN_HIGH_WORD)
    return undefined;
  const sum = bytes.readUInt32BE(at + 24);
  if (sum !== checksum(bytes.subarray(at, at + 24), salt)) return undefined;
  const firstLsn = Number(bytes.readBigUInt64BE(at + 8));
  return {
    length,
    count,
    firstLsn,
    previous: bytes.readUInt32BE(at + 16),
    recordsSum: bytes.readUInt32BE(at + 20),
    sum,
  };
};

/** The bytes of its records; nothing if they are not whole. */
export const readFramePayload = (
  bytes: Buffer,
  at: number,
  header: FrameHeader,
  salt: number,
): Buffer | undefined => {
  const start = at + FRAME_HEADER_BYTES;
  if (start + header.length > bytes.length) return undefined;
  const records = bytes.subarray(start, start + header.length);
  return checksum(records, salt) === header.recordsSum ? records : undefined;
};

/** Of lists and objects in one another. */
const MAX_RECORD_DEPTH = 64;

/** The bytes of a record. What would come back as something else is refused: a log that returns what was not written is worse than none. */
export const encodeRecord = (record: unknown): Uint8Array => {
  try {
    return pack(record, MAX_RECORD_DEPTH);
  } catch (error) {
    throw error instanceof EncodeError
      ? new LogError("misuse", `the record${error.where} ${error.message}. ${PLAIN_JSON_ADVICE}`)
      : error;
  }
};

/** The records of a frame. Throws if the bytes are none, which a right checksum makes impossible but for a mistake in here. */
export const decodeRecords = (bytes: Uint8Array): unknown[] => unpackAll(bytes, MAX_RECORD_DEPTH);

const PLAIN_JSON_ADVICE =
  "A record is plain JSON: null, booleans, finite numbers, text, lists and objects of these.";
