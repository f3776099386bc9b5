import type { BitField } from "./allocator.ts";
import type { WordStore } from "./words.ts";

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
