// What a recipe or a property gave, once for each value of the bits that it reads, in states whose ids are swapped as well.
import { SpecError } from "../../../../specs/language/spec-error.ts";
import { DecisionTree, type Leaf, type Operation } from "../memo/decision-tree.ts";
import { WORDS } from "../state/encoding/words.ts";
import type { Bits, Trace } from "../state/tracer.ts";
import type { Read } from "./arrangements.ts";

/** Beyond this many nodes all is forgotten: what is asked next is mostly like what was asked last. */
const MOST_NODES = 2 ** 19;

export class Recalled<T> implements Leaf {
  readonly kind = "leaf";
  readonly isEnabled = true;
  readonly writes: readonly Bits[] = [];
  readonly operations: readonly Operation[] = [];
  readonly said: T;
  readonly reads: readonly Read[];

  constructor(said: T, reads: readonly Read[]) {
    this.said = said;
    this.reads = reads;
  }
}

export class Recollection<T> {
  #tree = new DecisionTree();
  readonly #name: string;
  readonly #readOf: (bits: Bits) => Read;

  constructor(name: string, readOf: (bits: Bits) => Read) {
    this.#name = name;
    this.#readOf = readOf;
  }

  /** What is given for the states at hand. */
  of(ask: () => Pick<Trace<T>, "result" | "reads">): Recalled<T> {
    const known = this.#tree.find(WORDS);
    if (known instanceof Recalled) return known;
    const { result, reads } = ask();
    const recalled = new Recalled(result, reads.map(this.#readOf));
    if (this.#tree.size > MOST_NODES) this.#tree = new DecisionTree();
    if (!this.#tree.graft(reads, recalled))
      throw new SpecError(
        `${this.#name}: evaluated again on the same values, it reads others. It may depend on what it is given alone.`,
      );
    return recalled;
  }
}
