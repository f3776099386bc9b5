import { matchSymmetricDomains } from "../definition/mirrored.ts";
import type { Model, Refinement } from "../definition/model.ts";
import type { ScalarSchema } from "../definition/schema.ts";
import type { PlainState } from "../semantics/plain.ts";
import type { Permutation } from "./permutation.ts";

/** A spec that is refined, seen through the mapping: it must be symmetric, too, in the ids that it shares. */
export interface RefinementSymmetry {
  readonly name: string;
  /** Throws a SpecError when its initial states are not symmetric. */
  checkInitialStates(): void;
  /** Throws a SpecError when, where this state stands for one whose turn it is, ids cannot be exchanged there. */
  checkState(state: PlainState): void;
  /** Whether the mapping leads from a state with ids exchanged to the other spec's state with these exchanged. */
  isMappingSymmetric(state: PlainState, exchanged: PlainState, permutation: Permutation): boolean;
}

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
