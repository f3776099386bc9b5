import type { Field } from "./allocator.ts";
import type { Store } from "./words.ts";

/** So many ones, as an integer of 32 bits: a power would be a fraction's, and slow. */
const maskOf = (width: number): number => (width === 32 ? -1 : (1 << width) - 1);

/** The number in some bits of a state's words. */
export const readField = (W: ArrayLike<number>, { word, shift, width }: Field): number =>
  width === 0 ? 0 : (W[word] >>> shift) & maskOf(width);

export const writeField = (W: Int32Array, { word, shift, width }: Field, value: number): void => {
  if (width > 0) W[word] = (W[word] & ~(maskOf(width) << shift)) | (value << shift);
};

/** The same through a store. */
export const readFrom = (store: Store, { word, shift, width }: Field): number =>
  width === 0 ? 0 : store.read(word, shift, maskOf(width));

export const writeTo = (store: Store, { word, shift, width }: Field, value: number): void => {
  if (width > 0) store.write(word, shift, maskOf(width), value);
};
