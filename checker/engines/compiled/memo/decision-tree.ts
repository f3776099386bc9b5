// What is known of a recipe with given arguments: a tree over the bits that it reads, with what it does at its leaves.
import type { Schema } from "../../../model/schema/schema.ts";
import type { Slots } from "../state/accessors/slots.ts";
import type { SlotsLayout } from "../state/encoding/layout.ts";
import type { BitAccess } from "../state/tracer.ts";
import { popCount } from "./bit-masks.ts";

/** A member put into slots, or taken out; its rank is undefined when it is wider than a word. */
export interface LeafOperation {
  readonly part: SlotsLayout;
  readonly slots: Slots;
  readonly verb: "put" | "take";
  readonly value: unknown;
  readonly rank: number | undefined;
  /** What a full network does with one more. */
  readonly losesNewest: boolean;
  /** All bits of the slots. */
  readonly writes: readonly Pick<BitAccess, "word" | "mask">[];
}

/** What a recipe does when the bits are so: nothing, when its guard does not hold. */
export interface DecisionLeaf {
  readonly kind: "leaf";
  readonly isEnabled: boolean;
  readonly writes: readonly BitAccess[];
  readonly operations: readonly LeafOperation[];
  /** The ordered networks that drop a message. For the others that is known only when the operations are applied. */
  readonly losses?: readonly Schema[];
}

/** Some bits of one word, and where each value of them leads; or, for a test, whether any of them is set. */
export class DecisionBranch {
  readonly kind = "branch";
  readonly word: number;
  readonly mask: number;
  readonly shift: number;
  readonly isTest: boolean;
  /** By value, shifted down, when the values are few. */
  readonly denseChildren: (DecisionBranch | DecisionLeaf | undefined)[] | undefined;
  readonly #many = new Map<number, DecisionBranch | DecisionLeaf>();

  constructor({ word, mask, isTest = false }: Omit<BitAccess, "value">) {
    this.word = word;
    this.mask = mask;
    this.isTest = isTest;
    this.shift = 31 - Math.clz32(mask & -mask);
    const most = isTest ? 1 : mask >>> this.shift;
    this.denseChildren = most < 256 ? new Array(most + 1).fill(undefined) : undefined;
  }
  /** What its bits of a state count as. */
  valueIn(words: Int32Array): number {
    const bits = words[this.word] & this.mask;
    return this.isTest && bits !== 0 ? 1 << this.shift : bits;
  }
  next(value: number): DecisionBranch | DecisionLeaf | undefined {
    return this.denseChildren ? this.denseChildren[value >>> this.shift] : this.#many.get(value);
  }
  setChild(value: number, to: DecisionBranch | DecisionLeaf): void {
    if (this.denseChildren) this.denseChildren[value >>> this.shift] = to;
    else this.#many.set(value, to);
  }
  readsSameBits({ word, mask, isTest = false }: Omit<BitAccess, "value">): boolean {
    return this.word === word && this.mask === mask && this.isTest === isTest;
  }
  /** How many values there can be. */
  get valueCount(): number {
    return this.isTest ? 2 : 2 ** popCount(this.mask);
  }
  /** The values that lead somewhere, with where. */
  *children(): Iterable<readonly [value: number, to: DecisionBranch | DecisionLeaf]> {
    if (!this.denseChildren) yield* this.#many;
    else
      for (let i = 0; i < this.denseChildren.length; i++)
        if (this.denseChildren[i]) yield [i << this.shift, this.denseChildren[i]!];
  }
}

export class DecisionTree {
  #top: DecisionBranch | DecisionLeaf | undefined;
  size = 0;
  /** All bits that are read on some way to a leaf: masks by word. */
  readonly reads = new Map<number, number>();

  get root(): DecisionBranch | DecisionLeaf | undefined {
    return this.#top;
  }

  /** What the recipe does in the state of these words, or undefined when it was never run on their like. */
  find(words: Int32Array): DecisionLeaf | undefined {
    let node = this.#top;
    while (node !== undefined && node.kind === "branch") node = node.next(node.valueIn(words));
    return node;
  }

  /** The same, unless other bits than these are read on the way. */
  findWithin(
    words: Int32Array,
    reads: ReadonlyMap<number, number>,
  ): DecisionLeaf | "beyond" | undefined {
    let node = this.#top;
    while (node !== undefined && node.kind === "branch") {
      if ((node.mask & ~(reads.get(node.word) ?? 0)) !== 0) return "beyond";
      node = node.next(node.valueIn(words));
    }
    return node;
  }

  /** The branches on the way to that leaf; undefined when it is not known. */
  path(words: Int32Array): DecisionBranch[] | undefined {
    const branches: DecisionBranch[] = [];
    let node = this.#top;
    for (; node?.kind === "branch"; node = node.next(node.valueIn(words))) branches.push(node);
    return node && branches;
  }

  /** Every leaf that is known. */
  *leaves(from = this.#top): Iterable<DecisionLeaf> {
    if (from?.kind === "leaf") yield from;
    else if (from) for (const [, to] of from.children()) yield* this.leaves(to);
  }

  /** Adds what one run found. False when an earlier run with the same bits went on to read others: the recipe is random. */
  addPath(reads: readonly BitAccess[], leaf: DecisionLeaf): boolean {
    let lead = (node: DecisionBranch | DecisionLeaf) => {
      this.#top = node;
    };
    let node = this.#top;
    for (const read of reads) {
      const { word, mask, value } = read;
      if (node?.kind === "leaf" || (node && !node.readsSameBits(read))) return false;
      if (!node) {
        node = new DecisionBranch(read);
        this.reads.set(word, (this.reads.get(word) ?? 0) | mask);
        lead(node);
        this.size++;
      }
      const branch: DecisionBranch = node;
      lead = (next) => branch.setChild(value, next);
      node = branch.next(value);
    }
    if (node !== undefined) return false;
    lead(leaf);
    this.size++;
    return true;
  }
}
