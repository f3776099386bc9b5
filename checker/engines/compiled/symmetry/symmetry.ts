import type { Model } from "../../../model/definition/model.ts";
import type { PlainState } from "../../../model/semantics/plain.ts";
import { type EnabledStep, SymmetryCheck } from "../../../model/symmetry/symmetry-check.ts";
import type { Layout } from "../state/encoding/layout.ts";
import { EquivarianceCheck } from "./all-alike.ts";
import { type Canonicalizer, createCanonicalizer } from "./canonicaliser.ts";
import { findConcreteTrace } from "./concrete-run.ts";
import { createPermuterCache } from "./exchanger.ts";
import { createPackedKeyer } from "./keys-of-words.ts";
import { Swaps } from "./swaps.ts";
import { PackedRefinementSymmetry } from "./words-mirror.ts";

/** Ever more states lie between two that are timed, and in the end so many; each is timed so many times. */
const MAX_TIMING_INTERVAL = 4_096;
const TIMING_REPEATS = 8;

/** Of 8 ids and more there are too many orders to hold every answer against all of them: then some states are compared as wholes. */
const MAX_EXACT_PERMUTATIONS = 5_040;

const countPermutations = ({ symmetric }: Model): number =>
  symmetric
    .flatMap(({ values }) => values.map((_, i) => i + 1))
    .reduce((orders, more) => orders * more, 1);

/** What a search up to symmetry needs: representatives, a check that the spec is symmetric, and runs of the spec itself. */
export class SymmetryReduction {
  readonly #model: Model;
  readonly #layout: Layout;
  readonly #canonical: Canonicalizer;
  readonly #check: SymmetryCheck;
  /** Holds all that is learnt against the same with ids swapped; undefined where there are too many orders of them. */
  readonly equivariance: EquivarianceCheck | undefined;
  #puts = 0;
  #nextTimed = 1;
  readonly #timed: Int32Array;
  /** Milliseconds, of those that were timed. */
  readonly #spent: number[] = [];

  /** Undefined where no ids are symmetric, or it is not asked for. */
  static create(model: Model, layout: Layout): SymmetryReduction | undefined {
    return model.symmetric.length > 0 ? new SymmetryReduction(model, layout) : undefined;
  }

  private constructor(model: Model, layout: Layout) {
    this.#model = model;
    this.#layout = layout;
    this.#canonical = createCanonicalizer(layout, model.symmetric);
    this.#timed = new Int32Array(layout.words);
    const exchangerOf = createPermuterCache(layout, model.symmetric);
    const mirrors = PackedRefinementSymmetry.all(model);
    this.#check = new SymmetryCheck(model, mirrors, createPackedKeyer(layout, exchangerOf));
    this.#check.checkInitialStates();
    if (countPermutations(model) <= MAX_EXACT_PERMUTATIONS)
      this.equivariance = new EquivarianceCheck(
        model,
        new Swaps(layout, model.symmetric, exchangerOf),
        mirrors,
      );
  }

  /** Puts the representative of a state in its place. */
  readonly canonicalize = (words: Int32Array): void => {
    if (this.#puts++ === this.#nextTimed) this.#time(words);
    this.#canonical(words);
  };

  /** Several times, since the clock is coarse beside it. */
  #time(words: Int32Array): void {
    this.#nextTimed += Math.min(this.#nextTimed, MAX_TIMING_INTERVAL);
    const start = performance.now();
    for (let i = 0; i < TIMING_REPEATS; i++) {
      this.#timed.set(words);
      this.#canonical(this.#timed);
    }
    this.#spent.push((performance.now() - start) / TIMING_REPEATS);
  }

  /** What it takes to find a representative: the median of those that were timed. */
  get microseconds(): number {
    return (
      1_000 * (this.#spent.toSorted((one, other) => one - other)[this.#spent.length >> 1] ?? 0)
    );
  }

  /** Has the reference engine exchange ids, too, in some of the states. */
  check(state: PlainState, steps: readonly EnabledStep[]): void {
    this.#check.sampleState(state, steps);
  }

  /** What the reference engine was asked for, with ids exchanged. */
  get compared(): SymmetryCheck["compared"] {
    return this.#check.compared;
  }

  /** A run of the spec along states that need be no more than members of the orbits of its states. */
  concretize(states: readonly Int32Array[], violated: string | undefined): PlainState[] {
    const representatives = states.map((words) => {
      const representative = words.slice();
      this.#canonical(representative);
      return representative;
    });
    return findConcreteTrace(this.#model, this.#layout, this.#canonical, representatives, violated);
  }
}
