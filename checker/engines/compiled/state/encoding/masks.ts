import type { BitField } from "./bit-fields.ts";
import type { Layout, PartLayout } from "./layout.ts";

export const listBitFields = (place: PartLayout): readonly BitField[] => {
  switch (place.kind) {
    case "value":
      return place.fields;
    case "record":
      return place.fields.flatMap(listBitFields);
    case "map":
      return place.items.flatMap(listBitFields);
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

const bitAt = (bit: number): BitField => ({ word: bit >>> 5, shift: bit & 31, width: 1 });

export type WordMasks = readonly { readonly word: number; readonly mask: number }[];

/** The bits of a state that hold this part. */
export const computeMasks = (place: PartLayout): WordMasks => {
  const masks = new Map<number, number>();
  for (const { word, shift, width } of listBitFields(place))
    if (width > 0) masks.set(word, (masks.get(word) ?? 0) | ((2 ** width - 1) << shift));
  return Array.from(masks, ([word, mask]) => ({ word, mask }));
};

/** The outermost ghosts in a part of the state. */
export const findGhosts = (place: PartLayout): readonly PartLayout[] => {
  if (place.kind === "map") return place.items.flatMap(findGhosts);
  if (place.kind !== "record") return [];
  return place.ghost ? [place] : place.fields.flatMap(findGhosts);
};

/** For each word, the bits that belong to ghosts. Undefined if there are none. */
export const computeGhostBits = ({ root, words }: Layout): Int32Array | undefined => {
  const bits = new Int32Array(words);
  for (const { word, mask } of findGhosts(root).flatMap(computeMasks)) bits[word] |= mask;
  return bits.some((mask) => mask !== 0) ? bits : undefined;
};
