import type { ScalarSchema } from "../../../model/definition/schema.ts";
import type { Permutation } from "../../../model/symmetry/permutation.ts";
import type { BitField } from "../state/encoding/allocator.ts";
import type { Layout } from "../state/encoding/layout.ts";
import { MAX_PLANNED_WORDS } from "./canonicaliser.ts";
import { type PermutationPlan, planPermutation } from "./exchanges.ts";
import { listFieldBits, listLeafBits } from "./leaves.ts";
import { groupLeaves, permuteLeaves } from "./places.ts";
import { groupShifts } from "./shifts-source.ts";
import { SymmetricIds } from "./values.ts";

/** Writes the words of a state with ids exchanged. */
export type Permuter = (from: Int32Array, into: Int32Array) => void;

/** By permutation, each made once. */
export const createPermuterCache = (
  layout: Layout,
  domains: readonly ScalarSchema[],
): ((permutation: Permutation) => Permuter) => {
  const symmetric = new SymmetricIds(domains);
  const places = groupLeaves(layout, symmetric);
  const known = new Map<Permutation, Permuter>();
  const by = (images: Int32Array): Permuter =>
    layout.words > MAX_PLANNED_WORDS
      ? (from, into) => permuteLeaves(places, symmetric, from, images, into)
      : createPermuter(planPermutation(places, symmetric, images), layout.words);
  return (permutation) => {
    const exchanger = known.get(permutation) ?? by(symmetric.toImages(permutation));
    known.set(permutation, exchanger);
    return exchanger;
  };
};

/** No code is made of it: samples are few, and code that runs a few times costs more than it saves. */
export const createPermuter = (
  { images, bits, renamed, moved }: PermutationPlan,
  words: number,
): Permuter => {
  const going = [...bits].filter(([from, to]) => from !== to);
  const kept = new Int32Array(words).fill(-1);
  const arrive = (bit: number) => {
    kept[bit >>> 5] &= ~(1 << (bit & 31));
  };
  for (const [, to] of going) arrive(to);
  for (const { to } of renamed) listFieldBits(to).forEach(arrive);
  for (const { to } of moved) listLeafBits(to).forEach(arrive);
  const shifts = groupShifts(going);
  return (from, into) => {
    for (let word = 0; word < words; word++) into[word] = from[word] & kept[word];
    for (const shift of shifts) {
      const some = from[shift.from] & shift.mask;
      into[shift.to] |= shift.distance < 0 ? some >>> -shift.distance : some << shift.distance;
    }
    for (const { from: field, to, ranks, where } of renamed)
      if (field.width > 0 && (where === undefined || readRank(from, where.length) >= where.atLeast))
        into[to.word] |= ranks[readRank(from, field)] << to.shift;
    for (const { from: leaf, to } of moved) leaf.move(from, to, into, images);
  };
};

const readRank = (words: Int32Array, { word, shift, width }: BitField): number =>
  (words[word] >>> shift) & (2 ** width - 1);
