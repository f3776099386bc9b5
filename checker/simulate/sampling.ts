// The steps that are offered, held against the reference engine: all at first, and then those of one state in so many.
import {
  DifferentialCheck,
  type RecordedStep,
} from "../engines/compiled/cross-check/differential.ts";
import {
  CHOICES_PER_STEP,
  DEFAULT_TUNING,
  MEMOIZED_COMPARISON_DIVISOR,
  type Tuning,
} from "../engines/compiled/kernel/pace.ts";
import type { Layout } from "../engines/compiled/state/encoding/layout.ts";
import { BEFORE, CURRENT } from "../engines/compiled/state/encoding/words.ts";
import type { Model } from "../model/definition/model.ts";
import type { EnabledStep } from "./offered-step.ts";

export class DifferentialSampler {
  readonly differential: DifferentialCheck;
  readonly #pace: Tuning;
  readonly #words: number;
  readonly #recorded: RecordedStep[] = [];
  #compared = 0;
  #expanded = 0;
  #isSampled = true;
  /** How many states were compared. */
  states = 0;

  constructor(model: Model, layout: Layout, pace: Tuning = DEFAULT_TUNING) {
    this.differential = new DifferentialCheck(model, layout);
    this.#pace = pace;
    this.#words = layout.words;
  }

  /** Before a state is expanded. Fewer are compared when each way in which a recipe behaves was compared as it was learnt. */
  begin(areAllTraced: boolean): void {
    const { comparedSteps, comparedStates } = this.#pace;
    const enough = areAllTraced ? comparedSteps / MEMOIZED_COMPARISON_DIVISOR : comparedSteps;
    this.#isSampled = this.#compared < enough || this.#expanded++ % comparedStates === 0;
    this.#recorded.length = 0;
  }

  /** At each step. */
  step(action: number, { args }: EnabledStep): void {
    if (this.#isSampled)
      this.#recorded.push({ action, args, words: CURRENT.slice(0, this.#words) });
  }

  /** After the last. Throws a SpecError when the engines disagree. */
  end(): void {
    if (!this.#isSampled) return;
    this.states++;
    const choices = this.differential.compare(BEFORE.slice(0, this.#words), this.#recorded);
    this.#compared += this.#recorded.length + 1 + Math.floor(choices / CHOICES_PER_STEP);
  }
}
