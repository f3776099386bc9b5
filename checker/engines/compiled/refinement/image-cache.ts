// What a mapping gave for the bits that it reads, and which changes of them the refined spec allows: a state in which they are the
// same stands for the same, and can go on in the same ways.
import { BEFORE, BOTH_STATES, CURRENT, MAX_WORDS } from "../state/encoding/words.ts";

/** About as many as come of a few expansions. */
const GROWTH_MARGIN_ROWS = 64;

/** Beyond so many rows all are forgotten: what is asked next is mostly like what was asked last. */
const MAX_ROWS = 2 ** 20;
/** The fewer places are free, the more of them the caches hold. */
const MAX_LOAD = 0.7;

/** What a row begins with: the image plus one, or 0 where it is not known, and a bit for each way of changing that is allowed there. */
const ROW_HEADER = 3;
/** Ways to change the bits that are read; any beyond are asked about each time. */
const MAX_CHANGES = 64;

type ReadList = readonly { readonly word: number; readonly mask: number }[];
/** The row for the bits of a state whose words begin at this place; `last` is the number of rows less one. */
type RowFinder = (words: Int32Array, at: number, rows: Int32Array, last: number) => number;

/** Code, since it is asked at most steps: the words that are read are known. */
const compileRowFinder = (reads: ReadonlyMap<number, number>): RowFinder => {
  const masks = [...reads];
  const each = (text: (i: number, word: number, mask: number) => string, between: string) =>
    masks.map(([word, mask], i) => text(i, word, mask)).join(between);
  const source = `"use strict"; return (W, at, rows, last) => {
    let h = 0x9e3779b9;
    ${each((i, word, mask) => `const k${i} = W[at + ${word}] & ${mask}; h = Math.imul(h ^ k${i}, 0x85ebca6b); h ^= h >>> 15;`, "\n")}
    for (let place = h & last; ; place = (place + 1) & last) {
      const row = place * ${ROW_HEADER + masks.length};
      if (rows[row] === 0) { ${each((i) => `rows[row + ${ROW_HEADER + i}] = k${i};`, " ")} return row; }
      if (${masks.length === 0 ? "true" : each((i) => `rows[row + ${ROW_HEADER + i}] === k${i}`, " && ")}) return row;
    }
  }`;
  return new Function(source)();
};

export class ImageCache {
  /** The bits that the mapping was ever seen to read: masks by word. */
  readonly reads = new Map<number, number>();
  #find = compileRowFinder(this.reads);
  #places = 1 << 6;
  #rows = new Int32Array(this.#places * ROW_HEADER);
  #count = 0;
  /** The words that are read. Of the last step how they changed, and such changes in rows that begin with a number plus one. */
  #words: readonly number[] = [];
  #change = new Int32Array(1);
  #changes = new Int32Array(2 * MAX_CHANGES * ROW_HEADER);
  #changeCount = 0;

  get bytes(): number {
    return this.#rows.byteLength;
  }
  /** With what the next growth would bring, where that may be near. */
  get bytesAfterGrowth(): number {
    const isNear =
      this.#places < MAX_ROWS && this.#count + GROWTH_MARGIN_ROWS >= this.#places * MAX_LOAD;
    return isNear ? 2 * this.bytes : this.bytes;
  }

  /** The image of the state whose words begin at this place of all; -1 where it must be asked for. */
  find(at: number): number {
    return this.#rows[this.#find(BOTH_STATES, at, this.#rows, this.#places - 1)] - 1;
  }

  /** Keeps what a mapping gave for that state, of which it read these bits. Whether it read some for the first time. */
  add(at: number, reads: ReadList, image: number): boolean {
    const isNew = this.#learn(at, reads);
    if (this.#count >= this.#places * MAX_LOAD) this.#widen();
    this.#rows[this.#find(BOTH_STATES, at, this.#rows, this.#places - 1)] = image + 1;
    this.#count++;
    return isNew;
  }

  #learn(at: number, reads: ReadList): boolean {
    let isNew = false;
    for (const { word, mask } of reads) {
      const before = this.reads.get(word - at) ?? 0;
      if ((mask & ~before) === 0) continue;
      this.reads.set(word - at, before | mask);
      isNew = true;
    }
    if (!isNew) return false;
    this.#find = compileRowFinder(this.reads);
    this.#words = [...this.reads.keys()];
    this.#change = new Int32Array(Math.max(...this.#words) + 1);
    this.#changes = new Int32Array(2 * MAX_CHANGES * (ROW_HEADER + this.#words.length));
    this.#changeCount = 0;
    this.#forget();
    return true;
  }

  #forget(): void {
    this.#rows = new Int32Array(this.#places * (ROW_HEADER + this.#words.length));
    this.#count = 0;
  }

  /** Makes room, or forgets all. */
  #widen(): void {
    const former = this.#places < MAX_ROWS ? this.#rows : [];
    if (this.#places < MAX_ROWS) this.#places *= 2;
    this.#forget();
    const state = new Int32Array(this.#change.length);
    for (let row = 0; row < former.length; row += ROW_HEADER + this.#words.length) {
      if (former[row] === 0) continue;
      for (const [i, word] of this.#words.entries()) state[word] = former[row + ROW_HEADER + i];
      const place = this.#find(state, 0, this.#rows, this.#places - 1);
      for (let i = 0; i < ROW_HEADER; i++) this.#rows[place + i] = former[row + i];
      this.#count++;
    }
  }

  /**
   * Whether a step that changes the bits in the same way, where they were the same, is known to be allowed. All steps from one state
   * are asked about in a row, so that this looks where the last one did.
   */
  isAllowed(): boolean {
    const change = this.#changeAtHand();
    if (change < 0) return false;
    const row = this.#find(BOTH_STATES, MAX_WORDS, this.#rows, this.#places - 1);
    return ((this.#rows[row + 1 + (change >>> 5)] >>> (change & 31)) & 1) === 1;
  }

  /** The step at hand is. */
  allow(): void {
    const change = this.#changeAtHand();
    const row = this.#find(BOTH_STATES, MAX_WORDS, this.#rows, this.#places - 1);
    // A row that was forgotten meanwhile is free for other bits.
    if (change >= 0 && this.#rows[row] !== 0)
      this.#rows[row + 1 + (change >>> 5)] |= 1 << (change & 31);
  }

  /** The number of the way in which the step changed the bits; -1 of one too many. */
  #changeAtHand(): number {
    const words = this.#words;
    for (let i = 0; i < words.length; i++)
      this.#change[words[i]] = CURRENT[words[i]] ^ BEFORE[words[i]];
    const row = this.#find(this.#change, 0, this.#changes, 2 * MAX_CHANGES - 1);
    if (this.#changes[row] === 0 && this.#changeCount < MAX_CHANGES)
      this.#changes[row] = ++this.#changeCount;
    return this.#changes[row] - 1;
  }
}
