// A spec that is refined, as the search of the other sees it: what states stand for there, and how that can step.
import { requireSync } from "../../../../specs/language/synchronous.ts";
import { buildModel } from "../../../model/definition/build-model.ts";
import type { Model, Refinement } from "../../../model/definition/model.ts";
import { createKernel, type Kernel } from "../kernel/kernel.ts";
import { NO_OP_LISTENER } from "../kernel/listener.ts";
import { encode } from "../state/encoding/encode.ts";
import { buildLayout, type Layout } from "../state/encoding/layout.ts";
import { BEFORE, CURRENT } from "../state/encoding/words.ts";

/** The other spec without bounds or properties: only what it starts from and how it steps. */
const buildBareModel = (refinement: Refinement): Model => ({
  ...buildModel(refinement.of, []),
  invariants: [],
  steps: [],
  witnesses: [],
  refinements: [],
  within: [],
  allow: [],
  deadlock: false,
  terminal: undefined,
});

/** Steps that were looked up last, as many as these bits tell apart. */
const RECENT_STEPS = 2 ** 14;

export class AbstractSpec {
  readonly refinement: Refinement;
  readonly layout: Layout;
  readonly #kernel: Kernel;
  /** The images that the other spec starts from. An image goes by its place in the table of the other spec's states. */
  readonly initial: Set<number> = new Set();
  /** By image, where that can step. */
  readonly #steps = new Map<number, Set<number>>();
  readonly #recent = new Int32Array(2 * RECENT_STEPS).fill(-1);
  readonly #target: Int32Array;
  /** The shared words that the other spec's states use, and what was in them. */
  readonly #used: readonly { readonly words: Int32Array; readonly kept: Int32Array }[];

  constructor(refinement: Refinement) {
    const model = buildBareModel(refinement);
    this.refinement = refinement;
    this.layout = buildLayout(model.variables);
    this.#kernel = createKernel(model, this.layout, NO_OP_LISTENER, { isIndexed: true });
    const { words } = this.layout;
    this.#target = new Int32Array(words);
    this.#used = [CURRENT, BEFORE].map((all) => ({
      words: all.subarray(0, words),
      kept: new Int32Array(words),
    }));
    for (const initial of model.initials) this.initial.add(this.#number(initial));
  }

  get bytes(): number {
    return this.#kernel.bytes();
  }
  /** With what the next growth would bring. */
  get bytesAfterGrowth(): number {
    return this.#kernel.bytesAfterGrowth();
  }

  #number(state: unknown): number {
    // Not at once among the shared words: the state may still be read from there.
    encode(this.layout.root, state, this.#target, this.layout.words, "init");
    return this.numberOf(this.#target);
  }

  /** The image of these words. */
  numberOf(words: Int32Array): number {
    return this.#aside(() => {
      CURRENT.set(words);
      return this.#kernel.addInitial().index;
    });
  }
  wordsOf(image: number): Int32Array {
    return this.#kernel.arena(image, image + 1);
  }

  /** Runs what uses the shared words, and puts them back. */
  #aside<T>(run: () => T): T {
    for (const { words, kept } of this.#used) kept.set(words);
    try {
      return run();
    } finally {
      for (const { words, kept } of this.#used) words.set(kept);
    }
  }

  /** What a state stands for. */
  imageOf(state: unknown): number {
    return this.#number(requireSync(this.refinement.mapping(state), "the mapping"));
  }

  /** Whether one image is the other, or can step to it. */
  allows(before: number, after: number): boolean {
    if (before === after) return true;
    const at = 2 * ((Math.imul(before, 0x9e3779b1) ^ after) & (RECENT_STEPS - 1));
    if (this.#recent[at] === before && this.#recent[at + 1] === after) return true;
    const can = this.stepsOf(before).has(after);
    if (can) {
      this.#recent[at] = before;
      this.#recent[at + 1] = after;
    }
    return can;
  }

  /** Where an image can step. */
  stepsOf(before: number): ReadonlySet<number> {
    const known = this.#steps.get(before);
    if (known) return known;
    const steps = this.#aside(() => new Set(this.#kernel.successors(before)));
    this.#steps.set(before, steps);
    return steps;
  }
}
