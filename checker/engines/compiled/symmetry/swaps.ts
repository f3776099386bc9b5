// Two ids that are swapped, and what that does to a state's words and to masks of them.

import type { Arguments, Model, ModelAction } from "../../../model/definition/model.ts";
import { getParameterSchema } from "../../../model/definition/model.ts";
import type { ScalarSchema } from "../../../model/schema/schema.ts";
import {
  IDENTITY_PERMUTATION,
  listSwaps,
  type Permutation,
} from "../../../model/symmetry/permutation.ts";
import { permuteArguments } from "../../../model/symmetry/permute.ts";
import { getPermutedValueKey } from "../../../model/symmetry/permuted-key.ts";
import { InternedStep } from "../memo/action-instances.ts";
import type { StepLabel } from "../memo/equivariance.ts";
import type { Layout } from "../state/encoding/layout.ts";
import { SymmetricIds } from "./id-values.ts";
import { BitsLeaf, groupLeaves, type LeafGroup, listLeafBits } from "./leaves.ts";
import { createPermuter, type Permuter } from "./permuter.ts";

export interface Swap {
  readonly permutation: Permutation;
  /** Which ids, for messages. */
  readonly description: string;
  /** Writes the words of a state with the ids swapped. */
  readonly state: Permuter;
  /** The same for a mask of such words, which must be whole. */
  readonly mask: Permuter;
  /** The bits that go elsewhere. */
  readonly moved: Int32Array;
}

/** The swaps of any two ids of one domain. Ids go by number, over all symmetric domains. */
export class Swaps {
  readonly domainOf: Int32Array;
  readonly words: number;
  /** The bits of values that hold ids. */
  readonly idBits: Int32Array;
  readonly #places: readonly LeafGroup[];
  readonly #symmetric: SymmetricIds;
  readonly #exchangerOf: (permutation: Permutation) => Permuter;
  readonly #permutations = new Map<
    number,
    { readonly permutation: Permutation; readonly description: string }
  >();
  readonly #known = new Map<number, Swap>();
  /** The bits of a value that holds ids belong together: by bit, the masks of all of them. */
  readonly #together = new Map<
    number,
    readonly { readonly word: number; readonly mask: number }[]
  >();

  constructor(
    layout: Layout,
    domains: readonly ScalarSchema[],
    exchangerOf: (permutation: Permutation) => Permuter,
  ) {
    this.words = layout.words;
    this.idBits = new Int32Array(layout.words);
    this.#symmetric = new SymmetricIds(domains);
    this.domainOf = this.#symmetric.domainOf;
    this.#places = groupLeaves(layout, this.#symmetric);
    this.#exchangerOf = exchangerOf;
    for (const { permutation, description } of listSwaps(domains)) {
      const moved = [...this.#symmetric.toImages(permutation)].flatMap((image, id) =>
        image === id ? [] : [id],
      );
      this.#permutations.set(this.#key(moved[0], moved[1]), { permutation, description });
    }
    for (const { leaves } of this.#places) {
      for (const { leaf } of leaves)
        if (!(leaf instanceof BitsLeaf) && leaf.values.mentionsAny) this.#join(listLeafBits(leaf));
    }
  }

  #join(bits: readonly number[]): void {
    const masks = new Map<number, number>();
    for (const bit of bits) masks.set(bit >>> 5, (masks.get(bit >>> 5) ?? 0) | (1 << (bit & 31)));
    const all = [...masks].map(([word, mask]) => ({ word, mask }));
    for (const { word, mask } of all) this.idBits[word] |= mask;
    for (const bit of bits) this.#together.set(bit, all);
  }

  #key(one: number, other: number): number {
    return one * this.domainOf.length + other;
  }

  /** Of two ids of one domain, the lower one first. */
  get(one: number, other: number): Swap {
    const key = this.#key(one, other);
    const known = this.#known.get(key);
    if (known) return known;
    const { permutation, description } = this.#permutations.get(key)!;
    const swap = {
      permutation,
      description,
      state: this.#exchangerOf(permutation),
      ...this.#bitsMovedBy(permutation),
    };
    this.#known.set(key, swap);
    return swap;
  }

  #bitsMovedBy(permutation: Permutation): Pick<Swap, "mask" | "moved"> {
    const images = this.#symmetric.toImages(permutation);
    const bits = new Map<number, number>();
    for (const { leaves } of this.#places) {
      for (const { leaf, keys } of leaves) {
        const to = leaves[this.#symmetric.leafIndex(keys, images)].leaf;
        const there =
          leaf instanceof BitsLeaf
            ? leaf
                .all()
                .map(
                  (value) => (to as BitsLeaf).firstBit + leaf.values.image(value, images).ranks[0],
                )
            : listLeafBits(to);
        listLeafBits(leaf).forEach((bit, i) => void bits.set(bit, there[i]));
      }
    }
    const moved = new Int32Array(this.words);
    for (const [from, to] of bits) if (from !== to) moved[from >>> 5] |= 1 << (from & 31);
    return { mask: createPermuter({ images, bits, renamed: [], moved: [] }, this.words), moved };
  }

  /** Adds to a mask the other bits of each value that holds ids and of which it has some. */
  widenMask(mask: Int32Array): void {
    if (this.#together.size === 0) return;
    for (let word = 0; word < mask.length; word++) {
      for (let rest = mask[word]; rest !== 0; rest &= rest - 1) {
        const others = this.#together.get(word * 32 + 31 - Math.clz32(rest & -rest));
        for (const other of others ?? []) mask[other.word] |= other.mask;
      }
    }
  }
}

/** Steps with ids swapped in their arguments: one object for each, so that they can be compared. */
export class SwappedSteps {
  readonly #actions: ReadonlyMap<string, ModelAction>;
  readonly #byText = new Map<string, StepLabel>();
  readonly #known = new WeakMap<StepLabel, StepLabel>();
  readonly #swapped = new WeakMap<StepLabel, Map<Swap, StepLabel>>();

  constructor({ actions }: Model) {
    this.#actions = new Map(actions.map((action) => [action.name, action]));
  }

  /** The one object for this step. */
  intern(step: StepLabel): StepLabel {
    const known = this.#known.get(step);
    if (known) return known;
    const text = this.#text(step);
    const first = this.#byText.get(text) ?? step;
    this.#byText.set(text, first);
    this.#known.set(step, first);
    return first;
  }

  #text({ name, args }: StepLabel): string {
    const { parameters } = this.#actions.get(name)!;
    const given = args as Arguments;
    return [
      name,
      ...parameters.map(({ name, source }) =>
        getPermutedValueKey(getParameterSchema(source), given[name], IDENTITY_PERMUTATION),
      ),
    ].join("|");
  }

  swap(step: StepLabel, swap: Swap): StepLabel {
    const known = this.#swapped.get(step) ?? new Map<Swap, StepLabel>();
    this.#swapped.set(step, known);
    const before = known.get(swap);
    if (before) return before;
    const args = permuteArguments(
      this.#actions.get(step.name)!,
      step.args as Arguments,
      swap.permutation,
    );
    const image = this.intern(new InternedStep(step.name, args));
    known.set(swap, image);
    return image;
  }
}
