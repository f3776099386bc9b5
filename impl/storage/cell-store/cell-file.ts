// The cells on disk. Each has a slot of whole pages, so that a torn write damages no other cell.
// A slot holds a checksum and a length, as little-endian 32-bit numbers, and then UTF-8 text.
//
// The digest of the file is the sum of its scrambled checksums, modulo 2^32. Each checkpoint records
// it, which ties the log to these cells. A checkpoint's number in the file would not do that: a
// backup can copy the number and the cells at different times.
import { checksum } from "../../runtime/crc32c.ts";
import type { Disk } from "../disks.ts";

/** The sizes that are fixed when a store is created. */
export interface CellLayout {
  readonly cells: number;
  readonly cellBytes: number;
}

const PAGE_BYTES = 4_096;
const CHECKSUM_BYTES = 4;
const HEADER_BYTES = 8;
const SCAN_BYTES = 2 ** 20;

export class CellFile {
  readonly #disk: Disk;
  readonly #layout: CellLayout;
  readonly #storeId: string;
  readonly #slotBytes: number;

  constructor(disk: Disk, layout: CellLayout, storeId: string) {
    this.#disk = disk;
    this.#layout = layout;
    this.#storeId = storeId;
    this.#slotBytes = Math.ceil((HEADER_BYTES + layout.cellBytes) / PAGE_BYTES) * PAGE_BYTES;
  }

  /**
   * Gives every cell a checksum, so that a lost part of the file cannot pass for empty cells.
   * Resolves to the digest.
   */
  async format(): Promise<number> {
    let digest = 0;
    for (let cell = 0; cell < this.#layout.cells; cell++) {
      await this.write(cell, "");
      digest = (digest + scrambleChecksum(this.#encodeSlot(cell, ""))) >>> 0;
    }
    await this.sync();
    return digest;
  }

  /** Resolves to undefined if the cell is damaged. */
  async read(cell: number): Promise<string | undefined> {
    const slot = Buffer.from(await this.#disk.read(cell * this.#slotBytes, this.#slotBytes));
    const used = slot.subarray(0, HEADER_BYTES + slot.readUInt32LE(CHECKSUM_BYTES));
    if (used.readUInt32LE() !== this.#computeChecksum(cell, used)) return undefined;
    return used.toString("utf8", HEADER_BYTES);
  }

  /** The value is durable only after `sync`. */
  write(cell: number, value: string): Promise<void> {
    return this.#disk.write(this.#encodeSlot(cell, value), cell * this.#slotBytes);
  }

  sync(): Promise<void> {
    return this.#disk.sync();
  }

  /**
   * Resolves to the digest that the file would have with these values in some of its cells, or to
   * undefined if the disk cannot read one of the others.
   */
  async readDigest(values: ReadonlyMap<number, string>): Promise<number | undefined> {
    const batch = Math.ceil(SCAN_BYTES / this.#slotBytes);
    let digest = 0;
    for (let first = 0; first < this.#layout.cells; first += batch) {
      const count = Math.min(batch, this.#layout.cells - first);
      const slots = await this.#readSlots(first, count);
      for (let i = 0; i < count; i++) {
        const value = values.get(first + i);
        const slot =
          value === undefined
            ? (slots?.subarray(i * this.#slotBytes) ?? (await this.#readSlots(first + i, 1)))
            : this.#encodeSlot(first + i, value);
        if (slot === undefined) return undefined;
        digest = (digest + scrambleChecksum(slot)) >>> 0;
      }
    }
    return digest;
  }

  /** Lists the cells that have a wrong checksum, or that the disk cannot read. */
  async listDamagedCells(): Promise<number[]> {
    const damaged: number[] = [];
    for (let cell = 0; cell < this.#layout.cells; cell++)
      if ((await this.read(cell).catch(ignoreBadPage)) === undefined) damaged.push(cell);
    return damaged;
  }

  /** Returns the digest after a cell has changed from `old` to `value`. */
  updateDigest(digest: number, cell: number, old: string, value: string): number {
    const removed = scrambleChecksum(this.#encodeSlot(cell, old));
    const added = scrambleChecksum(this.#encodeSlot(cell, value));
    return (digest - removed + added) >>> 0;
  }

  /** Resolves to undefined if the disk cannot read a page among these cells. */
  async #readSlots(first: number, count: number): Promise<Buffer | undefined> {
    // Of the last slot, only the checksum is needed.
    const length = (count - 1) * this.#slotBytes + CHECKSUM_BYTES;
    const bytes = await this.#disk.read(first * this.#slotBytes, length).catch(ignoreBadPage);
    return bytes && Buffer.from(bytes.buffer, bytes.byteOffset, length);
  }

  #encodeSlot(cell: number, value: string): Buffer {
    const slot = Buffer.concat([Buffer.alloc(HEADER_BYTES), Buffer.from(value)]);
    slot.writeUInt32LE(slot.length - HEADER_BYTES, CHECKSUM_BYTES);
    slot.writeUInt32LE(this.#computeChecksum(cell, slot));
    return slot;
  }

  /** The seed makes the slot of another cell or another store fail the check. */
  #computeChecksum(cell: number, slot: Buffer): number {
    const seed = checksum(Buffer.from(`${this.#storeId}/${cell}`));
    return checksum(slot.subarray(CHECKSUM_BYTES), seed);
  }
}

const ignoreBadPage = (error: NodeJS.ErrnoException): undefined => {
  if (error.code !== "EIO") throw error;
};

/** An odd multiplier maps different numbers to different products. This is 2^32 / golden ratio. */
const MULTIPLIER = 0x9e3779b9;

/** A CRC is linear, so in a plain sum, the same change to two cells would cancel out too often. */
const scrambleChecksum = (slot: Buffer): number => {
  const product = Math.imul(slot.readUInt32LE(), MULTIPLIER);
  return product ^ (product >>> 16);
};
