// What a recipe or a property gave, once for each value of the bits that it reads, in states whose ids are swapped as well.
import { SpecError } from "../../../../specs/language/spec-error.ts";
import { type DecisionLeaf, DecisionTree, type LeafOperation } from "../memo/decision-tree.ts";
import { BOTH_STATES } from "../state/encoding/words.ts";
import type { AccessTrace, BitAccess } from "../state/tracer.ts";
import type { StateRead } from "./arrangements.ts";

/** Beyond this many nodes all is forgotten: what is asked next is mostly like what was asked last. */
const MAX_NODES = 2 ** 19;

export class CachedAnswer<T> implements DecisionLeaf {
  readonly kind = "leaf";
  readonly isEnabled = true;
  readonly writes: readonly BitAccess[] = [];
  readonly operations: readonly LeafOperation[] = [];
  readonly value: T;
  readonly reads: readonly StateRead[];

  constructor(said: T, reads: readonly StateRead[]) {
    this.value = said;
    this.reads = reads;
  }
}

export class AnswerCache<T> {
  #tree = new DecisionTree();
  readonly #name: string;
  readonly #readOf: (bits: BitAccess) => StateRead;

  constructor(name: string, readOf: (bits: BitAccess) => StateRead) {
    this.#name = name;
    this.#readOf = readOf;
  }

  /** What is given for the states at hand. */
  get(ask: () => Pick<AccessTrace<T>, "result" | "reads">): CachedAnswer<T> {
    const known = this.#tree.find(BOTH_STATES);
    if (known instanceof CachedAnswer) return known;
    const { result, reads } = ask();
    const recalled = new CachedAnswer(result, reads.map(this.#readOf));
    if (this.#tree.size > MAX_NODES) this.#tree = new DecisionTree();
    if (!this.#tree.addPath(reads, recalled))
      throw new SpecError(
        `${this.#name}: evaluated again on the same values, it reads others. It may depend on what it is given alone.`,
      );
    return recalled;
  }
}
