import type { Bits, Trace } from "../state/tracer.ts";
import type { Leaf } from "./decision-tree.ts";
import type { Root } from "./roots.ts";

/** An answer about the states at hand, and the bits that it depends on. */
export type Asked<T = boolean> = Pick<Trace<T>, "result" | "reads">;

/** A step as properties see it. */
export type Step = { readonly name: string; readonly args: object };

/** An answer about a step, and whether it was asked which step that is. */
export type AskedOfStep = Asked & { readonly isStepAsked: boolean };

/** What a recipe did to the state at hand, and the bits that this depends on. */
export interface Tried {
  readonly leaf: Leaf;
  readonly reads: readonly Bits[];
}

/** Runs recipes. */
export interface Recipes {
  /** The state at hand is afterwards as it was. */
  tried(root: Root): Tried;
  /** Does to the state at hand what was found. */
  put(leaf: Leaf, action: number): void;
}

/**
 * Whether a spec treats its symmetric ids alike. Each answer is held against those for the same states with the ids in every other
 * order, and comes back with all bits that these depend on: an answer that is remembered by them is right for every order.
 */
export interface Equivariance {
  ofState(name: string, ask: () => Asked): () => Asked;
  ofStep(name: string, ask: (step: Step) => AskedOfStep): (step: Step) => AskedOfStep;
  /**
   * Of a mapping to a refined spec, by its name: the number of the state there; the words of the state here begin at `at`. What
   * comes of the other orders is told as well, each while its state is at hand.
   */
  ofMapping(
    name: string,
    at: number,
    ask: () => Asked<number>,
    tell: (asked: Asked<number>) => void,
  ): () => Asked<number>;
  ofAction(root: Root, recipes: Recipes): Tried;
}

/** Stands for a step that is not taken: whoever asks which it is gets no answer. */
export const anyStep: Step = {
  get name(): string {
    throw new TypeError("no step is taken");
  },
  get args(): object {
    throw new TypeError("no step is taken");
  },
};
