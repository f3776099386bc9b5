import type { Arguments, Model } from "../../../model/definition/model.ts";
import { PropertyEvaluator } from "../../../model/semantics/property-evaluator.ts";
import { createTransitionSystem } from "../../../model/semantics/transition-system.ts";
import type { PlainState } from "../../../model/state/plain-state.ts";
import { IDENTITY_PERMUTATION, type Permutation } from "../../../model/symmetry/permutation.ts";
import {
  createAsymmetricTraceError,
  type EnabledStep,
  type PermutedKeyFunction,
  SymmetryCheck,
} from "../../../model/symmetry/symmetry-check.ts";
import { encode } from "../state/encoding/encode.ts";
import type { Layout } from "../state/encoding/layout.ts";
import { type Canonicalizer, createCanonicalizer } from "./canonicalizer.ts";
import { EquivarianceCheck } from "./equivariance-check.ts";
import { createPermuterCache, type Permuter } from "./permuter.ts";
import { PackedRefinementSymmetry } from "./refinement-symmetry.ts";
import { Swaps } from "./swaps.ts";

/**
 * A run of the spec itself along these representatives: of the states of the next orbit the first that a step leads to; the
 * last step, given a step property, one that violates it. Throws a SpecError where there is none.
 */
export const findConcreteTrace = (
  model: Model,
  layout: Layout,
  canonical: Canonicalizer,
  representatives: readonly Int32Array[],
  violated?: string,
): PlainState[] => {
  const words = new Int32Array(layout.words);
  const isIn = (state: PlainState, representative: Int32Array): boolean => {
    encode(layout.root, state, words, layout.words, "plain");
    canonical(words);
    return words.every((word, i) => word === representative[i]);
  };
  const { initial, successors } = createTransitionSystem(model);
  const judge = new PropertyEvaluator({ ...model, refinements: [] });
  const find = <T>(items: Iterable<T>, isWanted: (item: T) => boolean, property?: string): T => {
    for (const item of items) if (isWanted(item)) return item;
    throw createAsymmetricTraceError(model, property);
  };
  const run = [find(initial(), (state) => isIn(state, representatives[0]))];
  for (let i = 1; i < representatives.length; i++) {
    const before = run[i - 1];
    const wanted = i === representatives.length - 1 ? violated : undefined;
    const isWanted = ({
      action,
      args,
      state,
    }: {
      action: string;
      args: Arguments;
      state: PlainState;
    }): boolean => {
      const step = { name: action, args };
      if (
        !isIn(state, representatives[i]) ||
        judge.findFailedAllow(before, state, step) !== undefined
      )
        return false;
      return (
        wanted === undefined ||
        judge.checkStep(before, state, step).some(({ property }) => property === wanted)
      );
    };
    run.push(find(successors(before), isWanted, wanted).state);
  }
  return run;
};

/**
 * States with ids exchanged, told apart by their words. So what exchanging does to words is held against what it does to plain
 * values, too.
 */
export const createPackedKeyer = (
  { root, words }: Layout,
  exchangerOf: (permutation: Permutation) => Permuter,
): PermutedKeyFunction => {
  const known = new WeakMap<PlainState, Int32Array>();
  const exchanged = new Int32Array(words);
  const wordsOf = (state: PlainState): Int32Array => {
    const before = known.get(state);
    if (before) return before;
    const made = new Int32Array(words);
    encode(root, state, made, words, "plain");
    known.set(state, made);
    return made;
  };
  return (state, permutation) => {
    const own = wordsOf(state);
    if (permutation === IDENTITY_PERMUTATION) return own.join();
    exchangerOf(permutation)(own, exchanged);
    return exchanged.join();
  };
};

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
