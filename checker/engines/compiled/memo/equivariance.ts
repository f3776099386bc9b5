import type { AccessTrace, BitAccess } from "../state/tracer.ts";
import type { ActionInstance } from "./action-instances.ts";
import type { DecisionLeaf } from "./decision-tree.ts";

/** An answer about the states at hand, and the bits that it depends on. */
export type TracedResult<T = boolean> = Pick<AccessTrace<T>, "result" | "reads">;

/** A step as properties see it. */
export type StepLabel = { readonly name: string; readonly args: object };

/** An answer about a step, and whether it was asked which step that is. */
export type TracedStepResult = TracedResult & { readonly readsStep: boolean };

/** What a recipe did to the state at hand, and the bits that this depends on. */
export interface TracedAction {
  readonly leaf: DecisionLeaf;
  readonly reads: readonly BitAccess[];
}

/** Runs recipes. */
export interface ActionRunner {
  /** The state at hand is afterwards as it was. */
  trace(root: ActionInstance): TracedAction;
  /** Does to the state at hand what was found. */
  applyLeaf(leaf: DecisionLeaf, action: number): void;
}

/**
 * Whether a spec treats its symmetric ids alike. Each answer is held against those for the same states with the ids in every other
 * order, and comes back with all bits that these depend on: an answer that is remembered by them is right for every order.
 */
export interface Equivariance {
  ofState(name: string, ask: () => TracedResult): () => TracedResult;
  ofStep(
    name: string,
    ask: (step: StepLabel) => TracedStepResult,
  ): (step: StepLabel) => TracedStepResult;
  /**
   * Of a mapping to a refined spec, by its name: the number of the state there; the words of the state here begin at `at`. What
   * comes of the other orders is told as well, each while its state is at hand.
   */
  ofMapping(
    name: string,
    at: number,
    ask: () => TracedResult<number>,
    tell: (asked: TracedResult<number>) => void,
  ): () => TracedResult<number>;
  ofAction(root: ActionInstance, recipes: ActionRunner): TracedAction;
}

/** Stands for a step that is not taken: whoever asks which it is gets no answer. */
export const STUTTER_STEP: StepLabel = {
  get name(): string {
    throw new TypeError("no step is taken");
  },
  get args(): object {
    throw new TypeError("no step is taken");
  },
};
