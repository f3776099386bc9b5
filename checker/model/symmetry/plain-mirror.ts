import type { Model, Refinement } from "../definition/model.ts";
import { refinementsOf } from "../definition/predicates.ts";
import type { PlainState } from "../semantics/plain.ts";
import { RefinementCheck } from "../semantics/refinement-check.ts";
import type { Exchange } from "./exchange.ts";
import { exchangedTexts } from "./exchanged-text.ts";
import { type Mirror, Shared } from "./mirror.ts";
import { NOBODY, type Permutation } from "./permutation.ts";
import { SymmetryCheck } from "./symmetry-check.ts";

/** A refined spec as the reference engine sees it. */
export class PlainMirror implements Mirror {
  readonly name: string;
  readonly #check: RefinementCheck;
  readonly #shared: Shared;
  readonly #symmetric: SymmetryCheck;
  readonly #textOf: (state: PlainState, permutation: Permutation) => string;
  readonly #known = new Set<string>();

  static all(model: Model): readonly PlainMirror[] {
    return refinementsOf(model).map((refinement) => new PlainMirror(model, refinement));
  }

  constructor(model: Model, refinement: Refinement) {
    this.name = refinement.name;
    this.#check = new RefinementCheck(model, refinement);
    this.#shared = new Shared(model, refinement);
    const { other } = this.#check;
    this.#textOf = exchangedTexts(other.variables);
    this.#symmetric = new SymmetryCheck(
      { ...other, within: [], allow: [], symmetric: this.#shared.domains },
      [],
    );
  }

  initial(): void {
    this.#symmetric.initial();
  }

  /** Many states look alike from there: each such is asked about once. */
  state(state: PlainState): void {
    const image = this.image(state);
    const text = this.#textOf(image, NOBODY);
    if (this.#known.has(text)) return;
    this.#known.add(text);
    this.#symmetric.orbit(image);
  }

  isSame(state: PlainState, exchanged: PlainState, permutation: Permutation): boolean {
    const [one, other] = [this.image(state), this.image(exchanged)];
    return this.#textOf(one, this.#shared.there(permutation)) === this.#textOf(other, NOBODY);
  }

  /** The other spec's state that this one stands for. */
  image(state: PlainState): PlainState {
    return this.#check.image(state);
  }

  /** Exchanges these ids, of the other spec, in a state of it. */
  exchange(image: PlainState, exchange: Exchange): void {
    this.#symmetric.exchange(image, exchange);
  }
}
