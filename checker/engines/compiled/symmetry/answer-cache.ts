// Memoizes an action or property for the symmetry check, which evaluates it in many permuted
// states. The cache is a decision tree on the bits that the function reads.
import { SpecError } from "../../../../specs/language/spec-error.ts";
import { type DecisionLeaf, DecisionTree, type LeafOperation } from "../memo/decision-tree.ts";
import { BOTH_STATES } from "../state/encoding/words.ts";
import type { AccessTrace, BitAccess } from "../state/tracer.ts";
import type { StateRead } from "./arrangements.ts";

/** A larger cache is cleared. That costs little, since most queries resemble recent ones. */
const MAX_NODES = 2 ** 19;

/** A result with the bits that it depends on, in the shape of a decision tree's leaf. */
export class CachedAnswer<T> implements DecisionLeaf {
  readonly kind = "leaf";
  readonly isEnabled = true;
  readonly writes: readonly BitAccess[] = [];
  readonly operations: readonly LeafOperation[] = [];
  readonly value: T;
  readonly reads: readonly StateRead[];

  constructor(value: T, reads: readonly StateRead[]) {
    this.value = value;
    this.reads = reads;
  }
}

export class AnswerCache<T> {
  #tree = new DecisionTree();
  readonly #name: string;
  readonly #toStateRead: (bits: BitAccess) => StateRead;

  constructor(name: string, toStateRead: (bits: BitAccess) => StateRead) {
    this.#name = name;
    this.#toStateRead = toStateRead;
  }

  /** Returns the result for the currently loaded states, and calls `evaluate` on a cache miss. */
  get(evaluate: () => Pick<AccessTrace<T>, "result" | "reads">): CachedAnswer<T> {
    const cached = this.#tree.find(BOTH_STATES);
    if (cached instanceof CachedAnswer) return cached;
    const { result, reads } = evaluate();
    const answer = new CachedAnswer(result, reads.map(this.#toStateRead));
    if (this.#tree.size > MAX_NODES) this.#tree = new DecisionTree();
    if (!this.#tree.addPath(reads, answer))
      throw new SpecError(
        `${this.#name}: it read different parts of the state when it was evaluated again on the same values. It must depend only on its arguments.`,
      );
    return answer;
  }
}
