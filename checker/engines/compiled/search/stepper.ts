// What expands states in one thread: the kernel, what is remembered of the recipes, and what holds both against the reference.

import type { Model } from "../../../model/definition/model.ts";
import { hasLiveness } from "../../../model/definition/model.ts";
import { DifferentialCheck, type RecordedStep } from "../cross-check/differential.ts";
import { createKernel, type Kernel } from "../kernel/kernel.ts";
import type { KernelListener } from "../kernel/listener.ts";
import {
  CHOICES_PER_STEP,
  MEMOIZED_COMPARISON_DIVISOR,
  MIN_RECOMPILE_GROWTH,
  RECOMPILE_FACTOR,
  STATES_PER_CLOCK_CHECK,
  type Tuning,
} from "../kernel/tuning.ts";
import { MAX_BATCH_STATES } from "../kernel/wasm/memory-layout.ts";
import { WasmSwitch } from "../kernel/wasm/switch.ts";
import type { CostMeter } from "../memo/cost-meter.ts";
import { MemoizedActions } from "../memo/memoized-actions.ts";
import { compileSteps } from "../memo/steps-source.ts";
import { getAccessors } from "../state/accessors/accessors.ts";
import { buildLayout, type Layout } from "../state/encoding/layout.ts";
import { currentStore } from "../state/encoding/words.ts";
import { SymmetryReduction } from "../symmetry/symmetry.ts";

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

export class Stepper {
  readonly model: Model;
  readonly layout: Layout;
  readonly symmetry: SymmetryReduction | undefined;
  readonly kernel: Kernel;
  readonly view: Readonly<Record<string, unknown>>;
  readonly #differential: DifferentialCheck;
  readonly #traced: MemoizedActions;
  readonly batching: WasmSwitch;
  /** What the whole search may take. */
  maxBytes = Number.POSITIVE_INFINITY;
  readonly #coding: CompileScheduler;
  readonly #pace: Tuning;
  readonly #recorded: RecordedStep[] = [];
  #compared = 0;
  /** Milliseconds that went into comparing what is new, as each thread has to before it is fast. */
  warmUpMs = 0;
  #isWarmingUp = false;
  /** States expanded here, and how many were when some were last compared. */
  #expanded = 0;
  #lastCompared = 0;

  constructor(model: Model, pace: Tuning, listener: KernelListener, isShared = false) {
    this.model = model;
    this.#pace = pace;
    this.layout = buildLayout(model.variables);
    this.symmetry = SymmetryReduction.create(model, this.layout);
    const isIndexed = hasLiveness(model);
    const { recentCacheFrom, isCompressed = false } = pace;
    const table = {
      isIndexed,
      canonical: this.symmetry?.canonicalize,
      isShared,
      isCompressed,
      recentCacheFrom,
    };
    this.kernel = createKernel(
      model,
      this.layout,
      this.#heard(listener),
      table,
      this.symmetry?.equivariance,
    );
    this.view = getAccessors(this.layout.root, currentStore).view;
    this.#differential = new DifferentialCheck(model, this.layout, this.symmetry);
    this.#traced = new MemoizedActions(
      model,
      this.layout,
      this.kernel,
      (...step) => this.#warmingUp(() => this.#differential.compareLearned(...step)),
      this.symmetry?.equivariance,
    );
    this.#coding = new CompileScheduler(this.kernel, this.#traced, pace.compileFrom);
    const wasmFrom =
      (this.symmetry === undefined ? pace.wasmFrom : undefined) ?? Number.POSITIVE_INFINITY;
    this.batching = new WasmSwitch(
      { model, layout: this.layout, kernel: this.kernel, actions: this.#traced, tuning: pace },
      wasmFrom,
    );
  }

  #attend(): void {
    this.batching.update(this.#expanded, this.maxBytes);
    this.#coding.compileIfDue(this.#expanded, this.batching.isOn);
  }

  #heard(listener: KernelListener): KernelListener {
    const record: KernelListener["record"] = (action, args) =>
      void this.#recorded.push({
        action,
        args: args as RecordedStep["args"],
        words: this.kernel.words(),
      });
    return { ...listener, record };
  }

  /** From now on another is told. */
  setListener(listener: KernelListener): void {
    this.kernel.window?.setListener(this.#heard(listener));
  }

  /** Expands some states before `end`, as the next ones of the search. */
  expand(end: number): void {
    const { kernel } = this;
    const { head, isHalfExpanded } = kernel;
    this.#attend();
    const trusted = isHalfExpanded ? 1 : this.#trusted;
    if (trusted > 0) kernel.run(Math.min(this.#atATime, trusted), end);
    else this.#compare(head, () => kernel.runRecorded());
    this.#expanded += kernel.head - head;
  }

  /** Expands states in a window: their candidates lie from `at` on, before `end`. Gives the place behind them, or -1. */
  expandChunk(from: number, to: number, at: number, end: number): number {
    const window = this.kernel.window!;
    let next = at;
    for (let state = from; state < to && next >= 0; ) {
      this.#attend();
      const trusted = this.#trusted;
      const until = Math.min(to, state + Math.max(1, Math.min(this.#atATime, trusted)));
      if (trusted > 0) next = window.expand(state, until, next, end);
      else
        this.#compare(state, () => {
          next = window.expandRecorded(state, next, end);
        });
      this.#expanded += until - state;
      state = until;
    }
    return next;
  }

  /** Takes all steps from a state that is expanded already, to know its like; a number that tells what they were. */
  probe(state: number): number {
    const window = this.kernel.window!;
    this.#attend();
    let tried = 0;
    if (this.#trusted > 0) tried = window.dryRun(state);
    else
      this.#compare(state, () => {
        tried = window.dryRunRecorded(state);
      });
    this.#expanded++;
    return tried;
  }

  /** Of a search up to symmetry: the properties and actions that were held to treat ids alike on samples only. */
  get sampled(): readonly string[] {
    if (this.symmetry === undefined) return [];
    const { actions, spec } = this.model;
    if (this.symmetry.equivariance === undefined)
      return [...actions.map(({ name }) => name), ...spec.properties];
    const untraced = this.model.actions
      .filter((_, action) => this.#traced.instances[action] === undefined)
      .map(({ name }) => name);
    return [...new Set([...untraced, ...this.symmetry.equivariance.sampled])];
  }

  /** What each action took, and each property and bound. */
  get costs(): readonly CostMeter[] {
    return [...this.#traced.meters, ...this.kernel.predicateMeters()];
  }

  get width(): { readonly bytes: number; readonly variables: Readonly<Record<string, number>> } {
    const each = this.model.variables.map((variable) => [
      variable.name,
      Math.ceil(buildLayout([variable]).bits / 8),
    ]);
    return { bytes: 4 * this.layout.words, variables: Object.fromEntries(each) };
  }

  get #atATime(): number {
    return this.batching.isOn ? MAX_BATCH_STATES : STATES_PER_CLOCK_CHECK;
  }

  /** How many states may go uncompared. */
  get #trusted(): number {
    return this.#isTrusted
      ? Math.max(0, this.#pace.comparedStates - (this.#expanded - this.#lastCompared))
      : 0;
  }

  get #isTrusted(): boolean {
    const { comparedSteps } = this.#pace;
    return (
      this.#compared + this.#comparedExchanged >=
      (this.#traced.areAllMemoized ? comparedSteps / MEMOIZED_COMPARISON_DIVISOR : comparedSteps)
    );
  }

  /** With ids exchanged. */
  get #comparedExchanged(): number {
    return this.symmetry === undefined ? 0 : toStepCount(this.symmetry.compared);
  }

  #compare(state: number, expand: () => void): void {
    this.#recorded.length = 0;
    this.kernel.load(state);
    const parent = this.kernel.words();
    const comparing = () => {
      expand();
      const choices = this.#differential.compare(parent, this.#recorded);
      this.#compared += toStepCount({ states: 1, steps: this.#recorded.length, choices });
    };
    if (this.#isTrusted) comparing();
    else this.#warmingUp(comparing);
    this.#lastCompared = this.#expanded;
  }

  #warmingUp(run: () => void): void {
    if (this.#isWarmingUp) return run();
    const began = performance.now();
    this.#isWarmingUp = true;
    try {
      run();
    } finally {
      this.#isWarmingUp = false;
      this.warmUpMs += performance.now() - began;
    }
  }
}

/** What was compared, in steps. */
const toStepCount = ({ states, steps, choices }: SymmetryReduction["compared"]): number =>
  states + steps + Math.floor(choices / CHOICES_PER_STEP);

/** Partial order reduction brings a stepper of its own. */
export type StepperFactory = (...given: ConstructorParameters<typeof Stepper>) => Stepper;
export const createStepper: StepperFactory = (...given) => new Stepper(...given);
