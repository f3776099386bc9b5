// The journal closes the write hole: the new block and its new parity are in it before either disk is touched.
import { checksum } from "../runtime/wal/checksum.ts";
import type { Disk } from "./disks.ts";

export interface WriteIntent {
  readonly stripe: number;
  readonly disk: number;
  readonly check: number;
  readonly block: Uint8Array;
  readonly checkBlock: Uint8Array;
}

const INTENT_HEADER_BYTES = 64;
const ARRAY_ID_BYTES = 36;

/** It takes the place of the one before, whose write is over. */
export const writeIntent = async (
  journal: Disk,
  array: string,
  intent: WriteIntent,
): Promise<void> => {
  const size = intent.block.length;
  const bytes = Buffer.alloc(INTENT_HEADER_BYTES + 2 * size);
  bytes.write(array, 4, ARRAY_ID_BYTES, "latin1");
  bytes.writeDoubleLE(intent.stripe, 40);
  bytes.writeUInt32LE(intent.disk, 48);
  bytes.writeUInt32LE(intent.check, 52);
  bytes.set(intent.block, INTENT_HEADER_BYTES);
  bytes.set(intent.checkBlock, INTENT_HEADER_BYTES + size);
  bytes.writeUInt32LE(checksum(bytes.subarray(4)), 0);
  await journal.write(bytes, 0);
  await journal.sync();
};

/** Nothing if the journal is new, or was being written when the machine stopped: then no disk was touched. */
export const readIntent = async (
  journal: Disk,
  array: string,
  blockSize: number,
): Promise<WriteIntent | undefined> => {
  const bytes = Buffer.from(await journal.read(0, INTENT_HEADER_BYTES + 2 * blockSize));
  if (
    bytes.readUInt32LE(0) !== checksum(bytes.subarray(4)) ||
    bytes.toString("latin1", 4, 4 + ARRAY_ID_BYTES) !== array
  )
    return undefined;
  return {
    stripe: bytes.readDoubleLE(40),
    disk: bytes.readUInt32LE(48),
    check: bytes.readUInt32LE(52),
    block: bytes.subarray(INTENT_HEADER_BYTES, INTENT_HEADER_BYTES + blockSize),
    checkBlock: bytes.subarray(INTENT_HEADER_BYTES + blockSize),
  };
};
