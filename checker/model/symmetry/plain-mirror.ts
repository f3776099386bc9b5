import type { Model, Refinement } from "../definition/model.ts";
import { listRefinements } from "../definition/predicates.ts";
import type { PlainState } from "../semantics/plain.ts";
import { RefinementCheck } from "../semantics/refinement-check.ts";
import type { IdSwap } from "./exchange.ts";
import { createPermutedKeyCache } from "./exchanged-text.ts";
import { type RefinementSymmetry, SharedDomains } from "./mirror.ts";
import { IDENTITY_PERMUTATION, type Permutation } from "./permutation.ts";
import { SymmetryCheck } from "./symmetry-check.ts";

/** A refined spec as the reference engine sees it. */
export class PlainRefinementSymmetry implements RefinementSymmetry {
  readonly name: string;
  readonly #check: RefinementCheck;
  readonly #shared: SharedDomains;
  readonly #symmetric: SymmetryCheck;
  readonly #textOf: (state: PlainState, permutation: Permutation) => string;
  readonly #known = new Set<string>();

  static createAll(model: Model): readonly PlainRefinementSymmetry[] {
    return listRefinements(model).map(
      (refinement) => new PlainRefinementSymmetry(model, refinement),
    );
  }

  constructor(model: Model, refinement: Refinement) {
    this.name = refinement.name;
    this.#check = new RefinementCheck(model, refinement);
    this.#shared = new SharedDomains(model, refinement);
    const { abstractModel: other } = this.#check;
    this.#textOf = createPermutedKeyCache(other.variables);
    this.#symmetric = new SymmetryCheck(
      { ...other, within: [], allow: [], symmetric: this.#shared.domains },
      [],
    );
  }

  checkInitialStates(): void {
    this.#symmetric.checkInitialStates();
  }

  /** Many states look alike from there: each such is asked about once. */
  checkState(state: PlainState): void {
    const image = this.mapState(state);
    const text = this.#textOf(image, IDENTITY_PERMUTATION);
    if (this.#known.has(text)) return;
    this.#known.add(text);
    this.#symmetric.checkOrbit(image);
  }

  isMappingSymmetric(state: PlainState, exchanged: PlainState, permutation: Permutation): boolean {
    const [one, other] = [this.mapState(state), this.mapState(exchanged)];
    return (
      this.#textOf(one, this.#shared.toAbstract(permutation)) ===
      this.#textOf(other, IDENTITY_PERMUTATION)
    );
  }

  /** The other spec's state that this one stands for. */
  mapState(state: PlainState): PlainState {
    return this.#check.mapState(state);
  }

  /** Exchanges these ids, of the other spec, in a state of it. */
  checkSwap(image: PlainState, exchange: IdSwap): void {
    this.#symmetric.checkSwap(image, exchange);
  }
}
