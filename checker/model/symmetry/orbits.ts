import type { Model } from "../definition/model.ts";
import type { PlainState } from "../state/plain-state.ts";
import { listPermutations } from "./permutation.ts";
import { getPermutedKey } from "./permuted-key.ts";
import { PlainRefinementSymmetry } from "./refinement-symmetry.ts";
import { SymmetryCheck } from "./symmetry-check.ts";

/** States up to symmetry by definition: of all that ids can be exchanged to, the least. Slow and obvious. */
export class Orbits {
  readonly #model: Model;
  readonly #permutations: ReturnType<typeof listPermutations>;
  readonly #check: SymmetryCheck;

  constructor(model: Model) {
    this.#model = model;
    this.#permutations = listPermutations(model.symmetric);
    this.#check = new SymmetryCheck(model, PlainRefinementSymmetry.createAll(model));
    this.#check.checkInitialStates();
  }

  key(state: PlainState): string {
    const { variables } = this.#model;
    const keys = this.#permutations.map((permutation) =>
      getPermutedKey(variables, state, permutation),
    );
    return keys.reduce((least, key) => (key < least ? key : least));
  }

  /** Throws a SpecError unless the spec treats all ids alike in every state of the orbit. */
  check(state: PlainState): void {
    this.#check.checkOrbit(state);
  }

  /** The same of properties of states and bounds alone, for a state that is not expanded. */
  checkProperties(state: PlainState): void {
    this.#check.checkOrbitProperties(state);
  }
}
