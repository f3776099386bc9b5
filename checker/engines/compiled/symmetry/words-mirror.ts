import type { Model } from "../../../model/definition/model.ts";
import type { PlainState } from "../../../model/semantics/plain.ts";
import { saysElse } from "../../../model/symmetry/asymmetric.ts";
import { type Exchange, neighboursOf } from "../../../model/symmetry/exchange.ts";
import { type Mirror, Shared } from "../../../model/symmetry/mirror.ts";
import type { Permutation } from "../../../model/symmetry/permutation.ts";
import { PlainMirror } from "../../../model/symmetry/plain-mirror.ts";
import type { Abstraction } from "../memo/refinement/abstraction.ts";
import { RefinedStep } from "../memo/refinement/refined-by-steps.ts";
import { decode } from "../state/encoding/decode.ts";
import { createPermuterCache, type Permuter } from "./exchanger.ts";

/**
 * A refined spec as the search sees it, in words: what its steps are is known, or will be asked. What is amiss is worded by the
 * reference engine, which is asked the same.
 */
export class PackedRefinementSymmetry implements Mirror {
  readonly name: string;
  readonly #abstraction: Abstraction;
  readonly #shared: Shared;
  readonly #exchanges: readonly Exchange[];
  readonly #exchangerOf: (permutation: Permutation) => Permuter;
  readonly #exchanged: Int32Array;
  readonly #held = new Set<number>();
  readonly #known = new Map<Permutation, Map<number, number>>();
  readonly #worded: () => PlainMirror;

  static all(model: Model): readonly PackedRefinementSymmetry[] {
    return RefinedStep.among(model.steps).map(
      ({ abstraction }) => new PackedRefinementSymmetry(model, abstraction),
    );
  }

  constructor(model: Model, abstraction: Abstraction) {
    const { refinement, layout } = abstraction;
    this.name = refinement.name;
    this.#abstraction = abstraction;
    this.#shared = new Shared(model, refinement);
    // One permutation of either spec's ids for both: what is made of it is made once.
    this.#exchanges = neighboursOf(model.symmetric)
      .map(({ permutation, said }) => ({ permutation: this.#shared.there(permutation), said }))
      .filter(({ permutation }) => permutation.size > 0);
    this.#exchangerOf = createPermuterCache(layout, this.#shared.domains);
    this.#exchanged = new Int32Array(layout.words);
    this.#worded = () => new PlainMirror(model, refinement);
  }

  initial(): void {
    const { initial } = this.#abstraction;
    const isSymmetric = this.#exchanges.every(({ permutation }) =>
      this.#areExchanged(initial, initial, permutation),
    );
    if (!isSymmetric) this.#worded().initial();
  }

  state(state: PlainState): void {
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
  #exchangedAlike(image: number, exchange: Exchange): number {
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
      throw saysElse(`${refinement.of.spec.name}, as ${this.name},`, exchange.said);
    } catch (error) {
      this.#worded().exchange(decode(layout.root, this.#abstraction.wordsOf(image)), exchange);
      throw error;
    }
  }

  isSame(state: PlainState, exchanged: PlainState, permutation: Permutation): boolean {
    return (
      this.#exchange(this.#imageOf(state), this.#shared.there(permutation)) ===
      this.#imageOf(exchanged)
    );
  }

  #imageOf(state: PlainState): number {
    try {
      return this.#abstraction.imageOf(state);
    } catch (error) {
      this.#worded().image(state);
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
    return this.#exchange(image, this.#shared.there(permutation));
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
