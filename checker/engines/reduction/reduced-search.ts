import type { Model } from "../../model/definition/model.ts";
import { hasLiveness } from "../../model/definition/model.ts";
import type { CheckOptions, ReductionReport } from "../../result.ts";
import type { Search } from "../../search/search.ts";
import { runWithWatchdog, Suspended, WatchdogTimeout } from "../../search/watchdog.ts";
import { createCompiledSearch } from "../compiled/compiled-search.ts";
import { DifferentialCheck } from "../compiled/cross-check/differential.ts";
import type { KernelListener } from "../compiled/kernel/listener.ts";
import { DEFAULT_TUNING, STATES_PER_CLOCK_CHECK, type Tuning } from "../compiled/kernel/tuning.ts";
import { Stepper } from "../compiled/search/stepper.ts";
import { discardArrays } from "../compiled/state/accessors/array-accessors.ts";
import { SpecRuleError } from "../compiled/state/encoding/errors.ts";
import { clearLosses, LOSSES } from "../compiled/state/encoding/losses.ts";
import { CURRENT } from "../compiled/state/encoding/words.ts";
import type { ProofBudget } from "./case-tree.ts";
import { buildProof, type Proof } from "./proof.ts";
import { StubbornSets } from "./stubborn-sets.ts";
import { Unproven } from "./unproven.ts";

// Gives the kernel only the steps that suffice. The kernel stores states, and asks properties and bounds, as in any search.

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

interface ReducedSearch {
  readonly search: Search;
  reduction(): ReductionReport;
  readonly ofProof: { readonly seconds: number; readonly memory: number };
}

const MAX_RUNS = 200_000;
/** A case takes about half a kibibyte. */
const RUNS_PER_MEBIBYTE = 2_000;

/** A search with partial order reduction. Where that is not proven to be sound, it is a full one. The proof gets up to half of each limit. */
export const createReducedSearch = (
  model: Model,
  {
    seconds = Number.POSITIVE_INFINITY,
    memory = Number.POSITIVE_INFINITY,
  }: Pick<CheckOptions, "seconds" | "memory"> = {},
  mostRuns = MAX_RUNS,
): ReducedSearch => {
  const began = performance.now();
  const runs = Math.min(mostRuns, Math.floor((memory / 2) * RUNS_PER_MEBIBYTE));
  const budget = { runs, until: began + (seconds / 2) * 1_000 };
  const proof = tryProof(model, budget);
  // Also if it was given up: V8 is slow to give memory back.
  const ofProof = {
    seconds: (performance.now() - began) / 1_000,
    memory: (runs - Math.max(0, budget.runs)) / RUNS_PER_MEBIBYTE,
  };
  if (typeof proof === "string")
    return {
      search: createCompiledSearch(model),
      ofProof,
      reduction: () => ({ skipped: 0, unused: proof }),
    };
  const steppers: ReducedStepper[] = [];
  const search = createCompiledSearch(
    model,
    DEFAULT_TUNING,
    undefined,
    (searched, pace, listener) => {
      steppers.push(new ReducedStepper(proof, searched, pace, listener));
      return steppers.at(-1)!;
    },
  );
  return {
    search,
    ofProof,
    reduction: () => ({ skipped: steppers.reduce((sum, { skipped }) => sum + skipped, 0) }),
  };
};

const tryProof = (model: Model, budget: ProofBudget): Proof | string => {
  if (hasLiveness(model)) return "liveness needs every step";
  if (model.symmetric.length > 0) return "states are counted up to symmetry";
  try {
    return runWithWatchdog(() => buildProof(model, budget));
  } catch (error) {
    discardArrays();
    // A recipe may loop in a state that is not reachable. What is wrong with an initial state the search tells better.
    if (error instanceof WatchdogTimeout || error instanceof Suspended)
      return "the proof took too long";
    if (error instanceof Unproven || error instanceof SpecRuleError || error instanceof RangeError)
      return error.message;
    throw error;
  }
};
