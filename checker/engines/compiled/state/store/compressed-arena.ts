// Rows of integers in few bits. States that a breadth-first search finds one after another are alike: in some thousand of them a word
// takes few values, and their parents lie close together. Each column is stored as places in a dictionary of its values, or as
// distances from its least value, whichever is shorter. Any row can be read by itself.

/** A block begins with the bits of a row, where the rows begin, and for each column its bits, its dictionary (or 0) and its least value. */
const BLOCK_HEADER = 2;
const COLUMN_HEADER = 3;

const bitsFor = (largest: number): number => 32 - Math.clz32(largest);

interface PackedColumn {
  readonly bits: number;
  readonly least: number;
  readonly dictionary: readonly number[];
  readonly codes: Int32Array;
}

const packColumn = (rows: Int32Array, width: number, column: number): PackedColumn => {
  const codes = new Int32Array(rows.length / width);
  const dictionary: number[] = [];
  const indexBits = bitsFor(codes.length);
  const index = new Int32Array(1 << indexBits);
  for (let row = 0; row < codes.length; row++) {
    const value = rows[row * width + column];
    let slot = Math.imul(value, 0x9e3779b1) >>> (32 - indexBits);
    while (index[slot] !== 0 && dictionary[index[slot] - 1] !== value)
      slot = (slot + 1) & (index.length - 1);
    if (index[slot] === 0) index[slot] = dictionary.push(value);
    codes[row] = index[slot] - 1;
  }
  const least = Math.min(...dictionary);
  const [byPlace, byDistance] = [
    bitsFor(dictionary.length - 1),
    bitsFor(Math.max(...dictionary) - least),
  ];
  if (byPlace + (32 * dictionary.length) / codes.length < byDistance)
    return { bits: byPlace, least, dictionary, codes };
  return {
    bits: byDistance,
    least,
    dictionary: [],
    codes: codes.map((code) => dictionary[code] - least),
  };
};

export const packBlock = (rows: Int32Array, width: number): Int32Array => {
  const columns = Array.from({ length: width }, (_, column) => packColumn(rows, width, column));
  const rowBits = columns.reduce((sum, { bits }) => sum + bits, 0);
  const start = columns.reduce(
    (sum, { dictionary }) => sum + dictionary.length,
    BLOCK_HEADER + COLUMN_HEADER * width,
  );
  // Two words to spare, since a code is always read from two.
  const block = new Int32Array(start + ((rowBits * (rows.length / width)) >>> 5) + 2);
  block.set([rowBits, start]);
  let free = BLOCK_HEADER + COLUMN_HEADER * width;
  let firstBit = 32 * start;
  for (const [column, { bits, least, dictionary, codes }] of columns.entries()) {
    block.set(
      [bits, dictionary.length > 0 ? free : 0, least],
      BLOCK_HEADER + COLUMN_HEADER * column,
    );
    block.set(dictionary, free);
    for (let row = 0, bit = firstBit; row < codes.length; row++, bit += rowBits) {
      block[bit >>> 5] |= codes[row] << bit;
      block[(bit >>> 5) + 1] |= (codes[row] >>> 1) >>> ~bit;
    }
    free += dictionary.length;
    firstBit += bits;
  }
  return block;
};

/** Writes the first columns of a row into the target. Shifts count modulo 32. */
export const unpackRow = (
  block: Int32Array,
  row: number,
  columns: number,
  target: Int32Array,
  at: number,
): void => {
  for (let column = 0, bit = 32 * block[1] + row * block[0]; column < columns; column++) {
    const head = BLOCK_HEADER + COLUMN_HEADER * column;
    const bits = block[head];
    const both = (block[bit >>> 5] >>> bit) | ((block[(bit >>> 5) + 1] << 1) << ~bit);
    const code = bits === 32 ? both : both & ~(-1 << bits);
    target[at + column] =
      block[head + 1] === 0 ? (block[head + 2] + code) | 0 : block[block[head + 1] + code];
    bit += bits;
  }
};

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
