import type { WordStore } from "./words.ts";

/** Some bits of one word. */
export interface BitField {
  readonly word: number;
  readonly shift: number;
  readonly width: number;
}

/** Bits that tell so many values apart. */
export const bitsNeeded = (values: number): number =>
  values <= 1 ? 0 : 32 - Math.clz32(values - 1);

/** Hands out bits, word after word; no field lies across two words. */
export class BitAllocator {
  #next: number;
  readonly #end: number;

  constructor(firstBit = 0, end = Number.POSITIVE_INFINITY) {
    this.#next = firstBit;
    this.#end = end;
  }

  /** The bits of a field that was reserved, to be handed out in their turn. */
  static within(whole: BitField): BitAllocator {
    const first = whole.word * 32 + whole.shift;
    return new BitAllocator(first, first + whole.width);
  }

  get usedBits(): number {
    return this.#next;
  }

  get words(): number {
    return Math.ceil(this.#next / 32);
  }

  field(width: number): BitField {
    const start = (this.#next & 31) + width > 32 ? (this.#next | 31) + 1 : this.#next;
    if (start + width > this.#end)
      throw new RangeError("a field beyond the bits that were reserved");
    this.#next = start + width;
    return { word: start >>> 5, shift: start & 31, width };
  }

  /** Adjacent bits in one word, to be divided later. */
  reserve(width: number): BitField {
    return this.field(width);
  }

  /** Adjacent bits, across words where need be. */
  bits(count: number): number {
    const first = this.#next;
    this.#next += count;
    return first;
  }
}

/** So many ones, as an integer of 32 bits: a power would be a fraction's, and slow. */
const lowBits = (width: number): number => (width === 32 ? -1 : (1 << width) - 1);

/** The number in some bits of a state's words. */
export const readField = (W: ArrayLike<number>, { word, shift, width }: BitField): number =>
  width === 0 ? 0 : (W[word] >>> shift) & lowBits(width);

export const writeField = (
  W: Int32Array,
  { word, shift, width }: BitField,
  value: number,
): void => {
  if (width > 0) W[word] = (W[word] & ~(lowBits(width) << shift)) | (value << shift);
};

/** The same through a store. */
export const readFrom = (store: WordStore, { word, shift, width }: BitField): number =>
  width === 0 ? 0 : store.read(word, shift, lowBits(width));

export const writeTo = (
  store: WordStore,
  { word, shift, width }: BitField,
  value: number,
): void => {
  if (width > 0) store.write(word, shift, lowBits(width), value);
};
