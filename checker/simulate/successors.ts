// The steps that are offered, held against the reference engine: all at first, and then those of one state in so many.

import {
  DifferentialCheck,
  type RecordedStep,
} from "../engines/compiled/cross-check/differential.ts";
import { createArgumentLister, createMessageLister } from "../engines/compiled/kernel/bindings.ts";
import {
  CHOICES_PER_STEP,
  DEFAULT_TUNING,
  MEMOIZED_COMPARISON_DIVISOR,
  MIN_RECOMPILE_GROWTH,
  RECOMPILE_FACTOR,
  type Tuning,
} from "../engines/compiled/kernel/tuning.ts";
import { createCheckedActions } from "../engines/compiled/memo/checked-actions.ts";
import { MemoizedActions, type StepVerifier } from "../engines/compiled/memo/memoized-actions.ts";
import { compileOrInterpret } from "../engines/compiled/search/stepper.ts";
import { getAccessors } from "../engines/compiled/state/accessors/accessors.ts";
import {
  LOADED_ARRAYS,
  writeBackArrays,
} from "../engines/compiled/state/accessors/array-accessors.ts";
import {
  rejectEffectResult,
  runAndRethrowCaught,
  SpecRuleError,
} from "../engines/compiled/state/encoding/errors.ts";
import type { Layout } from "../engines/compiled/state/encoding/layout.ts";
import { clearLosses, createLossCounter } from "../engines/compiled/state/encoding/losses.ts";
import { BEFORE, CURRENT, currentStore } from "../engines/compiled/state/encoding/words.ts";
import type { Model, ModelAction, Parameter } from "../model/definition/model.ts";
import { listLossyNetworks } from "../model/state/leaves.ts";

/** A step as properties see it. */
export interface EnabledStep {
  readonly name: string;
  readonly args: Readonly<Record<string, unknown>>;
}

// Actions whose recipes cannot be remembered: their guards and effects are run, every time.

type Args = Record<string, unknown>;
type StepCallback = (step: EnabledStep) => void;

/** Of each action: takes it with all arguments from the state at hand, and calls `done` after each step, which must undo it. */
export const createUntracedActions = (
  model: Model,
  layout: Layout,
  done: readonly StepCallback[],
  isAt: (action: number) => void,
): (() => void)[] => {
  const { guardView: view, draft } = getAccessors(layout.root, currentStore);
  const offered = createArgumentLister(model);

  const take = (action: ModelAction, args: Args): void => {
    const seen = action.upon === undefined ? view : view[action.upon];
    for (const { holds } of action.conditions) {
      const answer: unknown = runAndRethrowCaught(() => holds(seen, args));
      if (answer !== true && answer !== false)
        throw new SpecRuleError(`the guard gave ${String(answer)} instead of true or false`);
      if (!answer) return;
    }
    clearLosses();
    const returned = runAndRethrowCaught(() =>
      action.effect(action.upon === undefined ? draft : draft[action.upon], args),
    );
    if (returned !== undefined) rejectEffectResult(returned);
    if (LOADED_ARRAYS.length !== 0) writeBackArrays();
    done[action.index]({ name: action.name, args: Object.freeze(args) });
  };

  return createCheckedActions(model, layout, currentStore).map((action) => {
    const draws = action.parameters.map((parameter) => createMessageLister(parameter, view));
    const valuesOf = (
      { source }: Parameter,
      i: number,
      earlier: Args,
      messages: readonly unknown[][],
    ): readonly unknown[] => {
      if (source.kind === "domain") return source.values;
      return source.kind === "drawn"
        ? messages[i]
        : runAndRethrowCaught(() => offered(action.index, i, view, { ...earlier }));
    };
    const choose = (i: number, earlier: Args, messages: readonly unknown[][]): void => {
      const parameter = action.parameters[i];
      if (parameter === undefined) return take(action, earlier);
      for (const value of valuesOf(parameter, i, earlier, messages))
        choose(i + 1, { ...earlier, [parameter.name]: value }, messages);
    };
    return () => {
      isAt(action.index);
      // Messages are drawn before any step is taken, since a step edits the state at hand.
      choose(
        0,
        {},
        draws.map((draw) => draw?.() ?? []),
      );
    };
  });
};

// The steps that a state offers, by the recipes as the compiled engine remembers them.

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
