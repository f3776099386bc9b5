// The compiled engine, one batch at a time. Between batches it forgets all states, and keeps what it has learnt of the recipes.

import type { Model } from "../../model/definition/model.ts";
import type { PlainState } from "../../model/state/plain-state.ts";
import { SLICE_MS } from "../../search/run-search.ts";
import { runWithWatchdog, Suspended, WatchdogTimeout } from "../../search/watchdog.ts";
import { DEFAULT_TUNING, type Tuning } from "../compiled/kernel/tuning.ts";
import {
  convertRefinementsToSteps,
  findConstantMappings,
  RefinedStep,
} from "../compiled/refinement/refined-step.ts";
import { computeCoverage, countActions, countCuts } from "../compiled/search/coverage.ts";
import { explainError, locateFailure } from "../compiled/search/failure.ts";
import { createListener, Findings, type ViolationHandler } from "../compiled/search/findings.ts";
import { InitialStates } from "../compiled/search/initial-states.ts";
import { Stepper } from "../compiled/search/stepper.ts";
import { TraceReader } from "../compiled/search/trace-reader.ts";
import { discardArrays } from "../compiled/state/accessors/array-accessors.ts";
import { CURRENT } from "../compiled/state/encoding/words.ts";
import type { BatchReport, StateBatch, SuccessorBatch, TraceEnd } from "./jobs.ts";

export class Expander {
  readonly stepper: Stepper;
  readonly #runs: TraceReader;
  readonly #refined: readonly RefinedStep[];
  readonly #findings = new Findings(() => []);
  readonly #witnessed = new Map<string, number>();
  /** Of the batch at hand, whose states are the first in the kernel. */
  #ids: Float64Array = new Float64Array(0);

  constructor(declared: Model, pace: Tuning = DEFAULT_TUNING) {
    const model = convertRefinementsToSteps(declared);
    const heard = { found: this.#found, findings: this.#findings, witnessed: this.#witnessed };
    this.stepper = new Stepper(
      model,
      pace,
      createListener(model, { ...heard, kernel: () => this.stepper.kernel, level: () => 0 }),
    );
    this.#runs = new TraceReader(this.stepper.kernel, this.stepper.layout, this.stepper.symmetry);
    this.#refined = RefinedStep.among(model.steps);
  }

  readonly #found: ViolationHandler = (kind, property, place, state, ordinal, last) =>
    this.#findings.add({
      kind,
      property,
      depth: 1,
      order: [this.stepper.kernel.head, ordinal, place],
      state,
      last,
    });

  /** The initial states. Only before any batch. */
  initialStates(): SuccessorBatch {
    const beginning = new InitialStates(this.stepper.model, this.#found);
    const failure = this.#failureOf(() =>
      runWithWatchdog(() => beginning.addAll(this.stepper, this.#refined)),
    );
    return this.#successors(this.#report(beginning, failure));
  }

  /** After a failure the expander must not be used again. */
  expand({ words, ids }: StateBatch, witnessed: readonly boolean[]): SuccessorBatch {
    const { kernel, layout, model } = this.stepper;
    const width = layout.words;
    this.#ids = ids;
    kernel.clear(witnessed);
    for (let state = 0; state < ids.length; state++) {
      for (let word = 0; word < width; word++) CURRENT[word] = words[state * width + word];
      if (!kernel.addInitial().isNew) throw new Error("a state is twice in one depth");
    }
    // What these states violate was reported when they were found.
    this.#findings.restore({ told: 0, found: [] });
    this.#witnessed.clear();
    const slice = () => {
      const until = performance.now() + SLICE_MS;
      do this.stepper.expand(ids.length);
      while (kernel.head < ids.length && performance.now() < until);
    };
    const failure = this.#failureOf(() => {
      while (kernel.head < ids.length) runWithWatchdog(slice);
    });
    return this.#successors(
      this.#report({ processed: 0, cut: model.within.map(() => 0) }, failure),
    );
  }

  /** The run along these states. Its last step violates the step property, if one is named. */
  decodeTrace(states: readonly Int32Array[], violated?: string): PlainState[] {
    return (
      this.stepper.symmetry?.concretize(states, violated) ??
      states.map((words) => this.#runs.decode(words))
    );
  }

  #failureOf(work: () => void): BatchReport["failure"] {
    try {
      work();
      return undefined;
    } catch (error) {
      discardArrays();
      if (error instanceof Suspended) throw error;
      const { model, kernel } = this.stepper;
      const isExpanded = this.#ids.length > 0;
      const end = isExpanded
        ? { id: this.#ids[kernel.head] }
        : { id: -1, last: [...kernel.words()] };
      const { name: place, state } = locateFailure(model, kernel, this.#runs, isExpanded);
      if (error instanceof WatchdogTimeout) return { ...end, message: `${place} ${error.message}` };
      return { ...end, message: explainError(error, model, place, state(), isExpanded).message };
    }
  }

  #endAt(state: number, last?: readonly number[]): TraceEnd {
    const { kernel } = this.stepper;
    if (state < this.#ids.length) return { id: this.#ids[state] ?? -1, ...(last && { last }) };
    kernel.load(state);
    return { last: [...kernel.words()], id: this.#ids[kernel.parentOf(state)] ?? -1 };
  }

  #report(
    initial: Pick<InitialStates, "processed" | "cut">,
    failure: BatchReport["failure"],
  ): BatchReport {
    const { model, layout, kernel, view, sampled } = this.stepper;
    const violations = [...this.#findings.save(Number.POSITIVE_INFINITY).found]
      .sort(({ order: a }, { order: b }) => a[0] - b[0] || a[1] - b[1] || a[2] - b[2])
      .map(({ kind, property, state, last }) => ({ kind, property, ...this.#endAt(state, last) }));
    const witnesses = [...this.#witnessed].map(([property, at]) => ({
      kind: "witness" as const,
      property,
      ...this.#endAt(at),
    }));
    const report = {
      generated: [...kernel.taken, ...kernel.allowCut].reduce(
        (sum, n) => sum + n,
        initial.processed,
      ),
      taken: countActions(model, kernel),
      cut: countCuts(model, kernel, initial.cut),
      found: [...violations, ...witnesses],
      falsified: listConditions(model).filter((_, i) => kernel.falsified[i] === 1),
      sampled,
    };
    if (failure !== undefined) return { ...report, failure };
    if (kernel.count === 0) return report;
    const mappingsNeverChanged = findConstantMappings(this.#refined, kernel, view);
    return {
      ...report,
      coverage: { ...computeCoverage(model, layout, kernel), mappingsNeverChanged },
    };
  }

  #successors(report: BatchReport): SuccessorBatch {
    const { kernel, layout } = this.stepper;
    const [first, width] = [this.#ids.length, layout.words];
    const parents = new Float64Array(kernel.count - first);
    const words = new Int32Array(parents.length * width);
    for (let state = 0; state < parents.length; state++) {
      parents[state] = first === 0 ? -1 : this.#ids[kernel.parentOf(first + state)];
      kernel.load(first + state);
      for (let word = 0; word < width; word++) words[state * width + word] = CURRENT[word];
    }
    return { words, parents, report };
  }
}

/** `action` or `action.condition`, in declared order. */
export const listConditions = ({ actions }: Model): string[] =>
  actions.flatMap(({ name, conditions }) =>
    conditions.map((one) => (one.name === undefined ? name : `${name}.${one.name}`)),
  );
