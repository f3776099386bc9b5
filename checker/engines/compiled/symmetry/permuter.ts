import type { ScalarSchema } from "../../../model/schema/schema.ts";
import { listOrderings, type Permutation } from "../../../model/symmetry/permutation.ts";
import type { BitField } from "../state/encoding/bit-fields.ts";
import type { Layout } from "../state/encoding/layout.ts";
import { SymmetricIds } from "./id-values.ts";
import {
  BitsLeaf,
  groupLeaves,
  type LeafGroup,
  ListLeaf,
  listFieldBits,
  listLeafBits,
  permuteLeaves,
  SlotsLeaf,
  type StateLeaf,
  ValueLeaf,
} from "./leaves.ts";

// All ways to exchange the ids of some domains, each as what it does to a state's bits.

/** A value with ids in it: its bits, and what each rank becomes. */
export interface RenamedField {
  readonly from: BitField;
  readonly to: BitField;
  readonly ranks: readonly number[];
  /** Of an element of a list: where the list's length stands, and how long it must be at least. */
  readonly where?: { readonly length: BitField; readonly atLeast: number };
}

export interface PermutationPlan {
  /** Where each id goes, by number. */
  readonly images: Int32Array;
  /** Where bits go. */
  readonly bits: ReadonlyMap<number, number>;
  readonly renamed: readonly RenamedField[];
  /** What cannot be told by bits, and is moved as a whole. */
  readonly moved: readonly { readonly from: StateLeaf; readonly to: StateLeaf }[];
}

/** Beyond so many ranks a table is large. */
const MAX_RANK_TABLE_SIZE = 4_096;

/** Every permutation of these domains' ids, the one that changes nothing first. */
export const planAllPermutations = (
  places: readonly LeafGroup[],
  symmetric: SymmetricIds,
  domains: readonly ScalarSchema[],
): readonly PermutationPlan[] =>
  listPermutations(symmetric, domains).map((images) => planPermutation(places, symmetric, images));

const listPermutations = (
  symmetric: SymmetricIds,
  domains: readonly ScalarSchema[],
): Int32Array[] =>
  domains.reduce(
    (ways, domain) => {
      const first = symmetric.first(domain)!;
      const all = listOrderings(domain.values.map((_, i) => first + i));
      const isIn = (id: number) => id >= first && id < first + domain.values.length;
      return ways.flatMap((images) =>
        all.map((order) => images.map((image, id) => (isIn(id) ? order[id - first] : image))),
      );
    },
    [Int32Array.from(symmetric.domainOf, (_, id) => id)],
  );

/** By number, where each id goes. */
export const planPermutation = (
  places: readonly LeafGroup[],
  symmetric: SymmetricIds,
  images: Int32Array,
): PermutationPlan => {
  const bits = new Map<number, number>();
  const renamed: RenamedField[] = [];
  const moved: { from: StateLeaf; to: StateLeaf }[] = [];
  const go = (from: readonly number[], to: readonly number[]) => {
    from.forEach((bit, i) => {
      bits.set(bit, to[i]);
    });
  };
  for (const { leaves } of places) {
    for (const { leaf, keys } of leaves) {
      const to = leaves[symmetric.leafIndex(keys, images)].leaf;
      if (leaf instanceof BitsLeaf)
        go(
          listLeafBits(leaf),
          leaf
            .all()
            .map((value) => (to as BitsLeaf).firstBit + leaf.values.image(value, images).ranks[0]),
        );
      else if (!leaf.values.mentionsAny) go(listLeafBits(leaf), listLeafBits(to));
      else if (fitsRankTable(leaf)) {
        renamed.push(...planRenamedFields(leaf, to as typeof leaf, images));
        if (leaf instanceof ListLeaf)
          go(listFieldBits(leaf.length), listFieldBits((to as ListLeaf).length));
      } else moved.push({ from: leaf, to });
    }
  }
  return { images, bits, renamed, moved };
};

const fitsRankTable = (leaf: StateLeaf): leaf is ValueLeaf | ListLeaf =>
  !(leaf instanceof SlotsLeaf) &&
  leaf.values.size !== undefined &&
  leaf.values.size <= MAX_RANK_TABLE_SIZE;

const planRenamedFields = (
  leaf: ValueLeaf | ListLeaf,
  to: ValueLeaf | ListLeaf,
  images: Int32Array,
): RenamedField[] => {
  const { values } = leaf;
  const ranks = values.all(values.size!).map((value) => values.image(value, images).ranks[0]);
  if (leaf instanceof ValueLeaf)
    return [{ from: leaf.fields[0], to: (to as ValueLeaf).fields[0], ranks }];
  const there = (to as ListLeaf).items;
  return leaf.items.map(([from], i) => ({
    from,
    to: there[i][0],
    ranks,
    where: { length: leaf.length, atLeast: i + 1 },
  }));
};

export const MAX_PLANNED_WORDS = 128;

// The text of what moves bits: some of a word at a time.

/** Some bits of one word that go to another, all by the same distance. */
export interface Shift {
  readonly from: number;
  readonly to: number;
  readonly mask: number;
  /** To the left; to the right where it is negative. */
  readonly distance: number;
}

/** Where bits go, as shifts. */
export const groupShifts = (moves: Iterable<readonly [from: number, to: number]>): Shift[] => {
  const shifts = new Map<string, Shift>();
  for (const [from, to] of moves) {
    const shift = { from: from >>> 5, to: to >>> 5, distance: (to & 31) - (from & 31) };
    const key = `${shift.from},${shift.to},${shift.distance}`;
    shifts.set(key, { ...shift, mask: (shifts.get(key)?.mask ?? 0) | (1 << (from & 31)) });
  }
  return [...shifts.values()];
};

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
