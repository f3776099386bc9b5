// Numbers distinct packed states in the order in which they are added.
import { growInts } from "../../platform/int-arrays.ts";
import { hashWords } from "../compiled/state/encoding/words.ts";

/** Returns the array, or a longer one with the same contents. */
export const withRoom = (array: Int32Array, length: number): Int32Array =>
  length <= array.length ? array : growInts(array, Math.ceil(1.5 * length));

export class StateTable {
  count = 0;
  /** The number of words in a state. */
  readonly width: number;
  #words: Int32Array = new Int32Array(1_024);
  /** An open hash table. A slot holds a state's number plus one, or 0 if it is free. */
  #slots = new Int32Array(1_024);

  constructor(width: number) {
    this.width = width;
  }

  get bytes(): number {
    return this.#words.byteLength + this.#slots.byteLength;
  }

  /** Returns -1 for an unknown state. */
  find(words: Int32Array): number {
    return this.#slots[this.#findSlot(words)] - 1;
  }

  add(words: Int32Array): number {
    const slot = this.#findSlot(words);
    if (this.#slots[slot] !== 0) return this.#slots[slot] - 1;
    const { width } = this;
    this.#words = withRoom(this.#words, (this.count + 1) * width);
    for (let i = 0; i < width; i++) this.#words[this.count * width + i] = words[i];
    this.#slots[slot] = ++this.count;
    if (2 * this.count > this.#slots.length) this.#rehash();
    return this.count - 1;
  }

  load(state: number, into: Int32Array): void {
    const { width } = this;
    for (let i = 0; i < width; i++) into[i] = this.#words[state * width + i];
  }

  copy(state: number): Int32Array {
    return this.#words.slice(state * this.width, (state + 1) * this.width);
  }

  /** Frees the states, and keeps their count. */
  release(): void {
    this.#words = this.#slots = new Int32Array(0);
  }

  #findSlot(words: Int32Array): number {
    const { width } = this;
    const slots = this.#slots;
    const stored = this.#words;
    const mask = slots.length - 1;
    for (let slot = hashWords(words, 0, width) & mask; ; slot = (slot + 1) & mask) {
      if (slots[slot] === 0) return slot;
      const start = (slots[slot] - 1) * width;
      let same = 0;
      while (same < width && stored[start + same] === words[same]) same++;
      if (same === width) return slot;
    }
  }

  #rehash(): void {
    const slots = new Int32Array(2 * this.#slots.length);
    const mask = slots.length - 1;
    for (let state = 0; state < this.count; state++) {
      let slot = hashWords(this.#words, state * this.width, this.width) & mask;
      while (slots[slot] !== 0) slot = (slot + 1) & mask;
      slots[slot] = state + 1;
    }
    this.#slots = slots;
  }
}
