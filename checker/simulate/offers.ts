// The steps that a state offers, by the recipes as the compiled engine remembers them.

import {
  DEFAULT_TUNING,
  MIN_RECOMPILE_GROWTH,
  RECOMPILE_FACTOR,
} from "../engines/compiled/kernel/pace.ts";
import { MemoizedActions, type StepVerifier } from "../engines/compiled/memo/traced-actions.ts";
import { compileOrInterpret } from "../engines/compiled/search/stepper.ts";
import type { Layout } from "../engines/compiled/state/encoding/layout.ts";
import { createLossCounter } from "../engines/compiled/state/encoding/losses.ts";
import { BEFORE, CURRENT } from "../engines/compiled/state/encoding/words.ts";
import { listLossyNetworks } from "../model/definition/lossy-networks.ts";
import type { Model } from "../model/definition/model.ts";
import type { EnabledStep } from "./offered-step.ts";
import { createUntracedActions } from "./untraced-steps.ts";

/** Is shown each step in declared order: the state before it is in BEFORE, the one after it in CURRENT. */
export type StepVisitor = (action: number, step: EnabledStep) => void;

export class SuccessorGenerator {
  readonly #words: number;
  readonly #traced: MemoizedActions;
  readonly #walked = () => this.#traced.steps();
  #steps = this.#walked;
  #visit: StepVisitor = () => {};
  #expanded = 0;
  #next = DEFAULT_TUNING.compileFrom;
  #codedRuns = 0;
  /** The action whose recipe ran last. */
  lastAction = -1;
  /** For each lossy network, how many steps lost a message because it was full. */
  readonly losses: Float64Array;

  constructor(model: Model, layout: Layout, verify: StepVerifier) {
    this.#words = layout.words;
    const offers = this;
    const done = model.actions.map(
      ({ index }) =>
        (step: { readonly name: string; readonly args: object }) => {
          this.#visit(index, step as EnabledStep);
          this.restoreState();
        },
    );
    this.losses = new Float64Array(listLossyNetworks(model.variables).length);
    const countLosses = createLossCounter(model, this.losses, 0);
    const countedDone = done.map((finish) => (step: EnabledStep) => {
      countLosses();
      finish(step);
    });
    const untraced = createUntracedActions(model, layout, countedDone, (action) => {
      this.lastAction = action;
    });
    let conditions = 0;
    const firstCondition = model.actions.map(
      (action) => (conditions += action.conditions.length) - action.conditions.length,
    );
    this.#traced = new MemoizedActions(
      model,
      layout,
      {
        finishStep: done,
        countLosses,
        runUnmemoized: untraced,
        firstCondition,
        evaluated: new Uint8Array(conditions),
        falsified: new Uint8Array(conditions),
        // Without parameters it is never called: each step is shown, not only its state.
        stage: () => {},
        countSteps: () => {},
        get currentAction() {
          return offers.lastAction;
        },
        set currentAction(action) {
          offers.lastAction = action;
        },
      },
      verify,
    );
  }

  /** Whether each way in which a recipe behaves was verified when it was learnt. */
  get areAllTraced(): boolean {
    return this.#traced.areAllMemoized;
  }

  /** Shows all steps from the state at hand, which is at hand again afterwards. */
  expand(visit: StepVisitor): void {
    if (++this.#expanded >= this.#next || this.#traced.isStale) this.#code();
    for (let i = 0, words = this.#words; i < words; i++) BEFORE[i] = CURRENT[i];
    this.#visit = visit;
    this.#steps();
  }

  /** Puts the state before the step in the place of the state at hand. */
  restoreState(): void {
    for (let i = 0, words = this.#words; i < words; i++) CURRENT[i] = BEFORE[i];
  }

  /** Whether the state at hand is also the one before the step. */
  isUnchanged(): boolean {
    for (let i = 0, words = this.#words; i < words; i++) if (CURRENT[i] !== BEFORE[i]) return false;
    return true;
  }

  #code(): void {
    while (this.#next <= this.#expanded) this.#next *= RECOMPILE_FACTOR;
    if (this.#traced.runs < this.#codedRuns * MIN_RECOMPILE_GROWTH && !this.#traced.isStale) return;
    this.#codedRuns = this.#traced.runs;
    this.#steps = compileOrInterpret(this.#traced, this.#walked);
  }
}
