import { packBlock, unpackRow } from "./packed-block.ts";

const BLOCK_BITS = 11;
const BLOCK_ROWS = 1 << BLOCK_BITS;
/** About what V8 needs for a typed array beside its contents. */
const ARRAY_OVERHEAD_BYTES = 200;

/** States and their parents in the order in which they were found, compressed without loss, block by block. */
export class CompressedArena {
  readonly #words: number;
  readonly #blocks: Int32Array[] = [];
  /** The rows that do not fill a block yet: a state's words, then its parent. */
  readonly #open: Int32Array;
  readonly #row: Int32Array;
  #filled = 0;
  bytes: number;

  constructor(words: number) {
    this.#words = words;
    this.#open = new Int32Array(BLOCK_ROWS * (words + 1));
    this.#row = new Int32Array(words + 1);
    this.bytes = this.#open.byteLength;
  }

  push(source: Int32Array, at: number, parent: number): void {
    for (let i = 0; i < this.#words; i++) this.#open[this.#filled++] = source[at + i];
    this.#open[this.#filled++] = parent;
    if (this.#filled < this.#open.length) return;
    const block = packBlock(this.#open, this.#words + 1);
    this.#blocks.push(block);
    this.bytes += block.byteLength + ARRAY_OVERHEAD_BYTES;
    this.#filled = 0;
  }

  read(index: number, target: Int32Array, at = 0, columns = this.#words): void {
    const block = index >>> BLOCK_BITS;
    const row = index & (BLOCK_ROWS - 1);
    if (block < this.#blocks.length) unpackRow(this.#blocks[block], row, columns, target, at);
    else for (let i = 0; i < columns; i++) target[at + i] = this.#open[row * (this.#words + 1) + i];
  }

  equals(index: number, source: Int32Array, at: number): boolean {
    this.read(index, this.#row);
    for (let i = 0; i < this.#words; i++) if (this.#row[i] !== source[at + i]) return false;
    return true;
  }

  parentOf(index: number): number {
    this.read(index, this.#row, 0, this.#words + 1);
    return this.#row[this.#words];
  }

  /** The words of these states, one after another. */
  slice(from: number, to: number): Int32Array {
    const words = new Int32Array((to - from) * this.#words);
    for (let index = from; index < to; index++)
      this.read(index, words, (index - from) * this.#words);
    return words;
  }
}
