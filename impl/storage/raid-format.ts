// The journal closes the write hole: the new block and its new parity are in it before either disk is touched.
import { checksum, formatChecksum } from "../runtime/crc32c.ts";
import type { Disk } from "./disks.ts";

// Where the blocks of an array are, as in specs/storage/raid-layout.ts. Disks, blocks and stripes are numbered from 0.

/** 1: every disk has a mirror. 4: one disk has the parity of all others. 5: the parity is spread over all disks. */
export type RaidLevel = 1 | 4 | 5;

export interface BlockLocation {
  readonly stripe: number;
  readonly disk: number;
  /** The disk with the copy of the block, or with the parity of its stripe. */
  readonly check: number;
}

/** How many of the disks the data alone would fill. */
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

/** The disks whose exclusive or is the content of a lost one. */
export const recoveryDisks = (level: RaidLevel, disks: number, lost: number): readonly number[] =>
  level === 1
    ? [(lost + disks / 2) % disks]
    : Array.from({ length: disks }, (_, disk) => disk).filter((disk) => disk !== lost);

// The first bytes of each disk: to which array it belongs, and which disk the array has lost.

export interface RaidHeader {
  readonly array: string;
  readonly level: RaidLevel;
  readonly disks: number;
  readonly disk: number;
  readonly blocks: number;
  readonly blockSize: number;
  /** Grows with each disk that is lost or rebuilt. The latest header counts. */
  readonly generation: number;
  readonly lost: number | null;
}

const HEADER_SLOT_BYTES = 512;
const MAGIC = "quorate-raid-1";
/** The data begins here. */
export const HEADER_BYTES = 4096;

/** There are two slots, written in turn: a header that a crash tears leaves the one before it. */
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
