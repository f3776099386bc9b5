// The on-disk format of a RAID array: the layout of blocks, the disk header, and the journal.
import { checksum, formatChecksum } from "../../runtime/crc32c.ts";
import type { Disk } from "../disks.ts";

// Block layout, as in specs/storage/raid/raid-layout.ts. Disks, blocks and stripes count from 0.

/** Level 1 mirrors every disk, 4 keeps all parity on one disk, and 5 spreads parity over all. */
export type RaidLevel = 1 | 4 | 5;

export interface BlockLocation {
  readonly stripe: number;
  readonly disk: number;
  /** The disk with the copy of the block, or with the parity of its stripe. */
  readonly check: number;
}

/** Returns the number of disks that the data would fill without redundancy. */
export const countDataDisks = (level: RaidLevel, disks: number): number =>
  level === 1 ? disks / 2 : disks - 1;

export const locateBlock = (level: RaidLevel, disks: number, block: number): BlockLocation => {
  const data = countDataDisks(level, disks);
  const stripe = Math.floor(block / data);
  const disk = block % data;
  if (level === 1) return { stripe, disk, check: disk + data };
  const check = level === 4 ? data : data - (stripe % disks);
  return { stripe, disk: disk < check ? disk : disk + 1, check };
};

/** Returns the disks whose XOR is the content of a lost one. */
export const recoveryDisks = (level: RaidLevel, disks: number, lost: number): readonly number[] =>
  level === 1
    ? [(lost + disks / 2) % disks]
    : Array.from({ length: disks }, (_, disk) => disk).filter((disk) => disk !== lost);

// The header at the start of each disk, which names its array and the array's lost disk.

export interface RaidHeader {
  readonly array: string;
  readonly level: RaidLevel;
  readonly disks: number;
  readonly disk: number;
  readonly blocks: number;
  readonly blockSize: number;
  /** Increases whenever a disk is lost or rebuilt. The header with the highest one is valid. */
  readonly generation: number;
  readonly lost: number | null;
}

const HEADER_SLOT_BYTES = 512;
const MAGIC = "quorate-raid-1";
/** The offset at which the data begins. */
export const HEADER_BYTES = 4096;

/** Alternates between two slots, so that a torn write leaves the previous header intact. */
export const writeHeader = async (disk: Disk, header: RaidHeader): Promise<void> => {
  const text = JSON.stringify(header);
  const slot = Buffer.alloc(HEADER_SLOT_BYTES);
  slot.write(`${MAGIC} ${formatChecksum(checksum(Buffer.from(text)))} ${text}\n`);
  await disk.write(slot, (header.generation % 2) * HEADER_SLOT_BYTES);
  await disk.sync();
};

export const readHeader = async (disk: Disk): Promise<RaidHeader | undefined> => {
  const found: RaidHeader[] = [];
  for (const slot of [0, 1]) {
    const bytes = Buffer.from(await disk.read(slot * HEADER_SLOT_BYTES, HEADER_SLOT_BYTES));
    const [magic, sum, ...rest] = bytes.toString("utf8").split("\n", 1)[0].split(" ");
    const text = rest.join(" ");
    if (magic === MAGIC && sum === formatChecksum(checksum(Buffer.from(text))))
      found.push(JSON.parse(text));
  }
  return found.sort((a, b) => b.generation - a.generation)[0];
};

// The journal. It closes the write hole: a new block and its new parity are durable in the journal
// before either disk is touched.

export interface WriteIntent {
  readonly stripe: number;
  readonly disk: number;
  readonly check: number;
  readonly block: Uint8Array;
  readonly checkBlock: Uint8Array;
}

const INTENT_HEADER_BYTES = 64;
const ARRAY_ID_BYTES = 36;

/** Overwrites the previous intent, whose write has completed. */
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

/** Resolves to undefined if the journal is new or torn. No disk was touched in that case. */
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
