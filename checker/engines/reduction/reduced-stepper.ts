// Gives the kernel only the steps that suffice. The kernel stores states, and asks properties and bounds, as in any search.

import type { Model } from "../../model/definition/model.ts";
import { DifferentialCheck } from "../compiled/cross-check/differential.ts";
import type { KernelListener } from "../compiled/kernel/listener.ts";
import { STATES_PER_CLOCK_CHECK, type Tuning } from "../compiled/kernel/pace.ts";
import { Stepper } from "../compiled/search/stepper.ts";
import { clearLosses, LOSSES } from "../compiled/state/encoding/losses.ts";
import { CURRENT } from "../compiled/state/encoding/words.ts";
import type { Proof } from "./proof.ts";
import { StubbornSets } from "./stubborn.ts";

/** All steps of so many states are compared with the reference engine, and then those of a sample. */
const FULLY_COMPARED_STATES = 100;

export class ReducedStepper extends Stepper {
  readonly #proof: Proof;
  readonly #stubborn: StubbornSets;
  readonly #differential: DifferentialCheck;
  readonly #betweenCompared: number;
  #nextCompared = 0;
  /** Enabled steps that were not taken. */
  skipped = 0;

  constructor(proof: Proof, model: Model, pace: Tuning, listener: KernelListener) {
    super(model, pace, listener);
    this.#proof = proof;
    this.#stubborn = new StubbornSets(proof, model.deadlock);
    this.#differential = new DifferentialCheck(model, this.layout);
    this.#betweenCompared = pace.comparedStates;
    this.kernel.setStepFunctions(() => this.#steps());
    // A premise may hold in a state that is left out, so none is reported as never held.
    this.kernel.premisesHeld.fill(1);
  }

  override expand(end: number): void {
    const { head } = this.kernel;
    if (head >= this.#nextCompared) {
      this.#compare(head);
      this.#nextCompared = head + (head < FULLY_COMPARED_STATES ? 1 : this.#betweenCompared);
    }
    this.kernel.run(Math.min(STATES_PER_CLOCK_CHECK, this.#nextCompared - head), end);
  }

  #steps(): void {
    const enabled = this.#stubborn.findEnabled(CURRENT);
    const taken = this.#stubborn.reduce(enabled);
    this.skipped += enabled.length - taken.length;
    for (const transition of taken) {
      const { action, step } = this.#proof.transitions[transition];
      const { failure, losses } = this.#stubborn.outcomes[transition];
      this.kernel.currentAction = action.index;
      if (failure !== undefined) throw failure.error;
      this.#apply(transition, CURRENT);
      clearLosses();
      for (const network of losses ?? []) LOSSES.add(network);
      this.kernel.countLosses();
      this.kernel.finishStep[action.index](step);
    }
  }

  #apply(transition: number, words: Int32Array): Int32Array {
    for (const [cell, value] of this.#stubborn.outcomes[transition].writes)
      this.#proof.cells.all[cell].write(words, value);
    return words;
  }

  #compare(state: number): void {
    this.kernel.load(state);
    const words = this.kernel.words();
    const enabled = this.#stubborn.findEnabled(words);
    if (enabled.some((transition) => this.#stubborn.outcomes[transition].failure !== undefined))
      return;
    const steps = enabled.map((transition) => {
      const { action, step } = this.#proof.transitions[transition];
      return {
        action: action.index,
        args: step.args,
        words: this.#apply(transition, words.slice()),
      };
    });
    this.#differential.compare(words, steps);
  }
}
