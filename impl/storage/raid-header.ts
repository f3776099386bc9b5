// The first bytes of each disk: to which array it belongs, and which disk the array has lost.
import { checksum, formatChecksum } from "../runtime/wal/checksum.ts";
import type { Disk } from "./disks.ts";
import type { RaidLevel } from "./raid-layout.ts";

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
