import type { ScalarSchema } from "../../../model/definition/schema.ts";
import type { Permutation } from "../../../model/symmetry/permutation.ts";
import type { Field } from "../state/encoding/allocator.ts";
import type { Layout } from "../state/encoding/layout.ts";
import { MOST_WORDS } from "./canonicaliser.ts";
import { type Exchange, exchangeBy } from "./exchanges.ts";
import { bitsOf, bitsOfField } from "./leaves.ts";
import { moveAll, placesOf } from "./places.ts";
import { shiftsOf } from "./shifts-source.ts";
import { SymmetricIds } from "./values.ts";

/** Writes the words of a state with ids exchanged. */
export type Exchanger = (from: Int32Array, into: Int32Array) => void;

/** By permutation, each made once. */
export const exchangersOf = (
  layout: Layout,
  domains: readonly ScalarSchema[],
): ((permutation: Permutation) => Exchanger) => {
  const symmetric = new SymmetricIds(domains);
  const places = placesOf(layout, symmetric);
  const known = new Map<Permutation, Exchanger>();
  const by = (images: Int32Array): Exchanger =>
    layout.words > MOST_WORDS
      ? (from, into) => moveAll(places, symmetric, from, images, into)
      : exchangerBy(exchangeBy(places, symmetric, images), layout.words);
  return (permutation) => {
    const exchanger = known.get(permutation) ?? by(symmetric.imagesBy(permutation));
    known.set(permutation, exchanger);
    return exchanger;
  };
};

/** No code is made of it: samples are few, and code that runs a few times costs more than it saves. */
export const exchangerBy = (
  { images, bits, renamed, moved }: Exchange,
  words: number,
): Exchanger => {
  const going = [...bits].filter(([from, to]) => from !== to);
  const kept = new Int32Array(words).fill(-1);
  const arrive = (bit: number) => {
    kept[bit >>> 5] &= ~(1 << (bit & 31));
  };
  for (const [, to] of going) arrive(to);
  for (const { to } of renamed) bitsOfField(to).forEach(arrive);
  for (const { to } of moved) bitsOf(to).forEach(arrive);
  const shifts = shiftsOf(going);
  return (from, into) => {
    for (let word = 0; word < words; word++) into[word] = from[word] & kept[word];
    for (const shift of shifts) {
      const some = from[shift.from] & shift.mask;
      into[shift.to] |= shift.distance < 0 ? some >>> -shift.distance : some << shift.distance;
    }
    for (const { from: field, to, ranks, where } of renamed)
      if (field.width > 0 && (where === undefined || numberIn(from, where.length) >= where.atLeast))
        into[to.word] |= ranks[numberIn(from, field)] << to.shift;
    for (const { from: leaf, to } of moved) leaf.move(from, to, into, images);
  };
};

const numberIn = (words: Int32Array, { word, shift, width }: Field): number =>
  (words[word] >>> shift) & (2 ** width - 1);
