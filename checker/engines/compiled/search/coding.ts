import type { Kernel } from "../kernel/kernel.ts";
import { MIN_RECOMPILE_GROWTH, RECOMPILE_FACTOR } from "../kernel/pace.ts";
import type { MemoizedActions } from "../memo/traced-actions.ts";
import { compileSteps } from "../memo/tree-source.ts";

/** Makes code of what is known of the recipes, at ever longer intervals and only when more is known. */
export class CompileScheduler {
  readonly #kernel: Kernel;
  readonly #traced: MemoizedActions;
  /** When it is next worth a look, in states expanded, and how many runs of recipes were known the last time. */
  #next: number;
  #codedRuns = 0;
  #wasBatched = false;
  readonly #walked = () => this.#traced.steps();

  constructor(kernel: Kernel, traced: MemoizedActions, first: number) {
    this.#kernel = kernel;
    this.#traced = traced;
    this.#next = first;
    kernel.setStepFunctions(this.#walked, this.#walked);
  }

  /** Before the next state is expanded, after so many. Recipes and properties need no code while nearly all states are expanded in batches. */
  compileIfDue(expanded: number, isBatched: boolean): void {
    if (expanded < this.#next && !this.#traced.isStale && isBatched === this.#wasBatched) return;
    this.#wasBatched = isBatched;
    while (this.#next <= expanded) this.#next *= RECOMPILE_FACTOR;
    if (!isBatched) this.#kernel.compilePredicates();
    if (isBatched && !this.#traced.isStale) return;
    if (this.#traced.runs < this.#codedRuns * MIN_RECOMPILE_GROWTH && !this.#traced.isStale) return;
    this.#codedRuns = this.#traced.runs;
    this.#kernel.setStepFunctions(compileOrInterpret(this.#traced, this.#walked), this.#walked);
  }
}

/** Code of what is known of the recipes. What is too much for one function is walked, which is slower and does the same. */
export const compileOrInterpret = (traced: MemoizedActions, walked: () => void): (() => void) => {
  try {
    return compileSteps(traced);
  } catch (error) {
    if (error instanceof RangeError || error instanceof SyntaxError) return walked;
    throw error;
  }
};
