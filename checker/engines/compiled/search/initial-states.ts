// The initial states of a search: which are within the bounds, and what is asked of them.
import type { Model } from "../../../model/definition/model.ts";
import { requireBooleanResult } from "../memo/memoized-predicates.ts";
import type { RefinedStep } from "../refinement/refined-step.ts";
import { encode } from "../state/encoding/encode.ts";
import { CURRENT } from "../state/encoding/words.ts";
import type { ViolationHandler } from "./findings.ts";
import type { Stepper } from "./stepper.ts";

export class InitialStates {
  readonly #tell: ViolationHandler;
  /** How many initial states were dealt with. */
  processed = 0;
  /** How many each bound has cut off. */
  readonly cut: number[];

  constructor({ within }: Model, tell: ViolationHandler) {
    this.#tell = tell;
    this.cut = within.map(() => 0);
  }

  /** Goes on with the initial states, until there is no room for one. */
  addAll(stepper: Stepper, refined: readonly RefinedStep[]): void {
    const { model, kernel, layout, view } = stepper;
    for (let i = this.processed; i < model.initials.length; i++) {
      encode(layout.root, model.initials[i], CURRENT, layout.words, "init");
      const outside = model.within.findIndex(({ holds }) => !requireBooleanResult(holds(view)));
      if (outside >= 0) {
        this.cut[outside]++;
        this.#askOutside(stepper, refined, i);
      } else {
        const { index, isNew } = kernel.addInitial(i);
        if (kernel.isFull) return;
        if (isNew) {
          kernel.load(index);
          this.#askStart(stepper, refined, index, i);
        }
      }
      this.processed++;
    }
  }

  #askOutside(stepper: Stepper, refined: readonly RefinedStep[], ordinal: number): void {
    const { model, kernel, view } = stepper;
    model.invariants.forEach(({ name, holds }, order) => {
      if (!requireBooleanResult(holds(view)))
        this.#tell("invariant", name, order, -1, ordinal, kernel.words());
    });
    this.#askStart(stepper, refined, -1, ordinal, kernel.words());
  }

  /** Whether the initial state at hand stands for initial ones of the specs that are refined; it is stored there, or is the last. */
  #askStart(
    { model, view }: Stepper,
    all: readonly RefinedStep[],
    state: number,
    ordinal: number,
    last?: Int32Array,
  ): void {
    const { invariants, steps } = model;
    for (const refined of all) {
      if (refined.starts(view)) continue;
      this.#tell(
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
