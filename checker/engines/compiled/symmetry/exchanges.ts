// All ways to exchange the ids of some domains, each as what it does to a state's bits.

import type { ScalarSchema } from "../../../model/definition/schema.ts";
import { listOrderings } from "../../../model/symmetry/permutation.ts";
import type { BitField } from "../state/encoding/allocator.ts";
import {
  BitsLeaf,
  ListLeaf,
  listFieldBits,
  listLeafBits,
  SlotsLeaf,
  type StateLeaf,
  ValueLeaf,
} from "./leaves.ts";
import type { LeafGroup } from "./places.ts";
import type { SymmetricIds } from "./values.ts";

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
