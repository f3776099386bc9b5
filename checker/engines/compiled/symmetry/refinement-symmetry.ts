import type { Model } from "../../../model/definition/model.ts";
import type { PlainState } from "../../../model/state/plain-state.ts";
import type { Permutation } from "../../../model/symmetry/permutation.ts";
import { type IdSwap, listAdjacentSwaps } from "../../../model/symmetry/permutation.ts";
import {
  PlainRefinementSymmetry,
  SharedDomains,
} from "../../../model/symmetry/refinement-symmetry.ts";
import {
  createAsymmetricResultError,
  type RefinementSymmetry,
} from "../../../model/symmetry/symmetry-check.ts";
import type { AbstractSpec } from "../refinement/abstract-spec.ts";
import { RefinedStep } from "../refinement/refined-step.ts";
import { decode } from "../state/encoding/decode.ts";
import { createPermuterCache, type Permuter } from "./permuter.ts";

/**
 * A refined spec as the search sees it, in words: what its steps are is known, or will be asked. What is amiss is worded by the
 * reference engine, which is asked the same.
 */
export class PackedRefinementSymmetry implements RefinementSymmetry {
  readonly name: string;
  readonly #abstraction: AbstractSpec;
  readonly #shared: SharedDomains;
  readonly #exchanges: readonly IdSwap[];
  readonly #exchangerOf: (permutation: Permutation) => Permuter;
  readonly #exchanged: Int32Array;
  readonly #held = new Set<number>();
  readonly #known = new Map<Permutation, Map<number, number>>();
  readonly #worded: () => PlainRefinementSymmetry;

  static all(model: Model): readonly PackedRefinementSymmetry[] {
    return RefinedStep.among(model.steps).map(
      ({ abstraction }) => new PackedRefinementSymmetry(model, abstraction),
    );
  }

  constructor(model: Model, abstraction: AbstractSpec) {
    const { refinement, layout } = abstraction;
    this.name = refinement.name;
    this.#abstraction = abstraction;
    this.#shared = new SharedDomains(model, refinement);
    // One permutation of either spec's ids for both: what is made of it is made once.
    this.#exchanges = listAdjacentSwaps(model.symmetric)
      .map(({ permutation, description }) => ({
        permutation: this.#shared.toAbstract(permutation),
        description,
      }))
      .filter(({ permutation }) => permutation.size > 0);
    this.#exchangerOf = createPermuterCache(layout, this.#shared.domains);
    this.#exchanged = new Int32Array(layout.words);
    this.#worded = () => new PlainRefinementSymmetry(model, refinement);
  }

  checkInitialStates(): void {
    const { initial } = this.#abstraction;
    const isSymmetric = this.#exchanges.every(({ permutation }) =>
      this.#areExchanged(initial, initial, permutation),
    );
    if (!isSymmetric) this.#worded().checkInitialStates();
  }

  checkState(state: PlainState): void {
    this.checkOrbit(this.#imageOf(state));
  }

  /** Throws a SpecError when the other spec does not treat ids alike in the image, whichever is which there. */
  checkOrbit(image: number): void {
    const next = [image];
    for (let one = next.pop(); one !== undefined; one = next.pop()) {
      if (this.#held.has(one)) continue;
      this.#held.add(one);
      for (const exchange of this.#exchanges) next.push(this.#exchangedAlike(one, exchange));
    }
  }

  /** The image with these ids exchanged, which must lead to the same images with these exchanged. */
  #exchangedAlike(image: number, exchange: IdSwap): number {
    const { layout, refinement } = this.#abstraction;
    try {
      const other = this.#exchange(image, exchange.permutation);
      if (
        this.#areExchanged(
          this.#abstraction.stepsOf(image),
          this.#abstraction.stepsOf(other),
          exchange.permutation,
        )
      )
        return other;
      throw createAsymmetricResultError(
        `${refinement.of.spec.name}, as ${this.name},`,
        exchange.description,
      );
    } catch (error) {
      this.#worded().checkSwap(decode(layout.root, this.#abstraction.wordsOf(image)), exchange);
      throw error;
    }
  }

  isMappingSymmetric(state: PlainState, exchanged: PlainState, permutation: Permutation): boolean {
    return (
      this.#exchange(this.#imageOf(state), this.#shared.toAbstract(permutation)) ===
      this.#imageOf(exchanged)
    );
  }

  #imageOf(state: PlainState): number {
    try {
      return this.#abstraction.imageOf(state);
    } catch (error) {
      this.#worded().mapState(state);
      throw error;
    }
  }

  /** Whether these images with ids exchanged are those. */
  #areExchanged(
    these: ReadonlySet<number>,
    those: ReadonlySet<number>,
    permutation: Permutation,
  ): boolean {
    if (these.size !== those.size) return false;
    for (const image of these) if (!those.has(this.#exchange(image, permutation))) return false;
    return true;
  }

  /** The image with ids exchanged, given a permutation of the other spec's. */
  permute(image: number, permutation: Permutation): number {
    return this.#exchange(image, this.#shared.toAbstract(permutation));
  }

  #exchange(image: number, permutation: Permutation): number {
    const known = this.#known.get(permutation) ?? new Map<number, number>();
    this.#known.set(permutation, known);
    const exchanged = known.get(image) ?? this.#exchangeWords(image, permutation);
    known.set(image, exchanged);
    return exchanged;
  }

  #exchangeWords(image: number, permutation: Permutation): number {
    this.#exchangerOf(permutation)(this.#abstraction.wordsOf(image), this.#exchanged);
    return this.#abstraction.numberOf(this.#exchanged);
  }
}
