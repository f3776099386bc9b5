import { listRefinements, type Model, type Refinement } from "../definition/model.ts";
import { matchSymmetricDomains } from "../definition/symmetric-domains.ts";
import type { ScalarSchema } from "../schema/schema.ts";
import { RefinementCheck } from "../semantics/refinement-check.ts";
import type { PlainState } from "../state/plain-state.ts";
import { IDENTITY_PERMUTATION, type IdSwap, type Permutation } from "./permutation.ts";
import { createPermutedKeyCache } from "./permuted-key.ts";
import { type RefinementSymmetry, SymmetryCheck } from "./symmetry-check.ts";

/** What of a refined spec is exchanged with the ids of the spec that refines it. */
export class SharedDomains {
  readonly #domains: ReadonlyMap<ScalarSchema, ScalarSchema>;
  readonly #permutations = new Map<Permutation, Permutation>();

  /** Throws a SpecError when the refined spec holds such ids and does not call them symmetric. */
  constructor({ symmetric, target }: Model, refinement: Refinement) {
    this.#domains = matchSymmetricDomains(refinement, symmetric, target);
  }

  /** Of the refined spec. */
  get domains(): readonly ScalarSchema[] {
    return [...this.#domains.values()];
  }

  /** The permutation of the refined spec's ids. */
  toAbstract(permutation: Permutation): Permutation {
    const known = this.#permutations.get(permutation);
    if (known) return known;
    const there = new Map(
      [...this.#domains].flatMap(([here, there]) => {
        const images = permutation.get(here);
        return images === undefined ? [] : [[there, images] as const];
      }),
    );
    this.#permutations.set(permutation, there);
    return there;
  }
}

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
