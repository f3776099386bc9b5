import type { Field } from "./allocator.ts";
import type { Layout, Place } from "./layout.ts";

export const fieldsOf = (place: Place): readonly Field[] => {
  switch (place.kind) {
    case "value":
      return place.fields;
    case "record":
      return place.fields.flatMap(fieldsOf);
    case "map":
      return place.items.flatMap(fieldsOf);
    case "array":
      return [...(place.length ? [place.length] : []), ...place.items.flat()];
    case "bits":
      return Array.from({ length: place.size }, (_, i) => bitAt(place.firstBit + i));
    case "slots":
      return place.slots.flat();
    case "queues":
      return place.queues.flatMap(({ length, items }) => [length, ...items.flat()]);
  }
};

const bitAt = (bit: number): Field => ({ word: bit >>> 5, shift: bit & 31, width: 1 });

export type Masks = readonly { readonly word: number; readonly mask: number }[];

/** The bits of a state that hold this part. */
export const masksOf = (place: Place): Masks => {
  const masks = new Map<number, number>();
  for (const { word, shift, width } of fieldsOf(place))
    if (width > 0) masks.set(word, (masks.get(word) ?? 0) | ((2 ** width - 1) << shift));
  return Array.from(masks, ([word, mask]) => ({ word, mask }));
};

/** The outermost ghosts in a part of the state. */
export const ghostsIn = (place: Place): readonly Place[] => {
  if (place.kind === "map") return place.items.flatMap(ghostsIn);
  if (place.kind !== "record") return [];
  return place.ghost ? [place] : place.fields.flatMap(ghostsIn);
};

/** For each word, the bits that belong to ghosts. Undefined if there are none. */
export const ghostBitsOf = ({ root, words }: Layout): Int32Array | undefined => {
  const bits = new Int32Array(words);
  for (const { word, mask } of ghostsIn(root).flatMap(masksOf)) bits[word] |= mask;
  return bits.some((mask) => mask !== 0) ? bits : undefined;
};
