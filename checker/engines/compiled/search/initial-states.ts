// Adds a model's initial states to the kernel, and checks the bounds and refinements that apply.
// The kernel itself checks the invariants of the states that it stores.
import type { Model } from "../../../model/definition/model.ts";
import { requireBooleanResult } from "../memo/memoized-predicates.ts";
import type { RefinedStep } from "../refinement/refined-step.ts";
import { encode } from "../state/encoding/encode.ts";
import { CURRENT } from "../state/encoding/words.ts";
import type { ViolationHandler } from "./findings.ts";
import type { Stepper } from "./stepper.ts";

export class InitialStates {
  readonly #onViolation: ViolationHandler;
  /** The number of initial states handled so far. */
  processed = 0;
  /** How many initial states each bound cut off. */
  readonly cut: number[];

  constructor({ within }: Model, onViolation: ViolationHandler) {
    this.#onViolation = onViolation;
    this.cut = within.map(() => 0);
  }

  /** Adds the remaining initial states, or as many as the limit on states allows. */
  addAll(stepper: Stepper, refined: readonly RefinedStep[]): void {
    const { model, kernel, layout, view } = stepper;
    for (let i = this.processed; i < model.initials.length; i++) {
      encode(layout.root, model.initials[i], CURRENT, layout.words, "init");
      const outside = model.within.findIndex(({ holds }) => !requireBooleanResult(holds(view)));
      if (outside >= 0) {
        this.cut[outside]++;
        this.#checkOutsideBounds(stepper, refined, i);
      } else {
        const { index, isNew } = kernel.addInitial(i);
        if (kernel.isFull) return;
        if (isNew) {
          kernel.load(index);
          this.#checkRefinements(stepper, refined, index, i);
        }
      }
      this.processed++;
    }
  }

  /** A state outside the bounds is not stored, but its properties must still hold. */
  #checkOutsideBounds(stepper: Stepper, refined: readonly RefinedStep[], ordinal: number): void {
    const { model, kernel, view } = stepper;
    model.invariants.forEach(({ name, holds }, order) => {
      if (!requireBooleanResult(holds(view)))
        this.#onViolation("invariant", name, order, -1, ordinal, kernel.words());
    });
    this.#checkRefinements(stepper, refined, -1, ordinal, kernel.words());
  }

  /**
   * Checks that the current state maps to an initial state of each abstract spec. The state is
   * stored at index `state`, or else passed as `last`.
   */
  #checkRefinements(
    { model, view }: Stepper,
    refinements: readonly RefinedStep[],
    state: number,
    ordinal: number,
    last?: Int32Array,
  ): void {
    const { invariants, steps } = model;
    for (const refined of refinements) {
      if (refined.starts(view)) continue;
      this.#onViolation(
        "refinement",
        refined.name,
        invariants.length + steps.indexOf(refined),
        state,
        ordinal,
        last,
      );
    }
  }
}
