// Random runs of one model, one after the other, over packed words.

import { SpecError } from "../../specs/language/spec-error.ts";
import type { Tuning } from "../engines/compiled/kernel/tuning.ts";
import { discardArrays } from "../engines/compiled/state/accessors/array-accessors.ts";
import { encode } from "../engines/compiled/state/encoding/encode.ts";
import { buildLayout, type Layout } from "../engines/compiled/state/encoding/layout.ts";
import { CURRENT } from "../engines/compiled/state/encoding/words.ts";
import type { Model } from "../model/definition/model.ts";
import { DEADLOCK } from "../model/definition/properties.ts";
import { argumentsFromJson, argumentsToJson, stateToJson } from "../model/semantics/json.ts";
import { applyAction, enabled } from "../model/semantics/step.ts";
import { buildState } from "../model/state/build-state.ts";
import type { PlainState } from "../model/state/plain-state.ts";
import type { Trace, TraceStep } from "../result.ts";
import { buildTrace } from "../trace/build-trace.ts";
import { createPickerFactory, type Guide, VisitCounts } from "./guide.ts";
import { RandomRun, type RunEnd, RunStatistics } from "./random-run.ts";
import { type ShrunkRun, StepReplayer, type StepSequence, shrinkRun } from "./shrink.ts";
import { type RunFailure, StateSpace } from "./state-space.ts";
import { DifferentialSampler, type EnabledStep, SuccessorGenerator } from "./successors.ts";

/** A run that is to be shown, taken along through the reference engine step by step: wherever it is ended, what there is can be shown. */
export class TraceRecorder {
  readonly #model: Model;
  readonly #initial: PlainState;
  #state: PlainState;
  readonly #steps: TraceStep[] = [];

  /** From an initial state, by its place among all. */
  constructor(model: Model, initial: number) {
    this.#model = model;
    this.#initial = buildState(
      model.variables,
      model.initials[initial],
      `${model.spec.name}: init`,
    );
    this.#state = this.#initial;
  }

  add({ name, args }: EnabledStep): void {
    const { target, actions, variables } = this.#model;
    const action = actions.find((one) => one.name === name)!;
    const json = argumentsToJson(action, args);
    const given = argumentsFromJson(action, json);
    if (!enabled(this.#model, action, this.#state, given))
      throw new Error(
        `internal error in ${target}: a run takes a step that is not enabled. Please report it with the spec.`,
      );
    this.#state = applyAction(this.#model, action, this.#state, given);
    this.#steps.push({ action: name, args: json, state: stateToJson(variables, this.#state) });
  }

  trace(): Trace {
    const begun = buildTrace(this.#model, [this.#initial], { verdict: "incomplete" });
    return { ...begun, steps: begun.steps.concat(this.#steps) };
  }
}

/** Which runs: numbered from 1. Each depends on the seed and its number, and where rare actions are preferred on those before it. */
export interface SimulationPlan {
  readonly seed: number;
  readonly runs: number;
  /** Actions of a run, at most. */
  readonly depth: number;
  readonly guide: Guide;
  /** What may be kept of the states that were met, in bytes. */
  readonly bytes: number;
}

/** A run into a breach, by its number. */
export interface FailingRun {
  readonly number: number;
  readonly failure: RunFailure;
  readonly run: StepSequence;
}

const STEPS_PER_CLOCK_READ = 256;

export class Simulator {
  readonly plan: SimulationPlan;
  readonly #model: Model;
  readonly layout: Layout;
  readonly initials: readonly Int32Array[];
  readonly successors: SuccessorGenerator;
  readonly sampler: DifferentialSampler;
  readonly space: StateSpace;
  readonly currentRun: RandomRun;
  /** Of the runs that are finished. */
  readonly statistics: RunStatistics;
  /** The run that came to a breach, with which all is at an end. */
  failingRun: FailingRun | undefined;
  /** The run that was to be shown, as far as it was taken. */
  shown: TraceRecorder | undefined;
  readonly #visits = new VisitCounts();
  #isWalking = false;

  constructor(model: Model, plan: SimulationPlan, pace?: Tuning) {
    this.plan = plan;
    this.#model = model;
    this.layout = buildLayout(model.variables);
    const { words, root } = this.layout;
    this.sampler = new DifferentialSampler(model, this.layout, pace);
    this.successors = new SuccessorGenerator(model, this.layout, (...learned) =>
      this.sampler.differential.compareLearned(...learned),
    );
    this.space = this.#terrainOf(model, plan.bytes);
    this.initials = model.initials.map((initial) => {
      encode(root, initial, CURRENT, words, "init");
      return CURRENT.slice(0, words);
    });
    this.statistics = new RunStatistics(model);
    this.currentRun = this.#walkIn(this.space);
  }

  #terrainOf(model: Model, bytes: number): StateSpace {
    const { layout, successors: offers, sampler: sampling } = this;
    return new StateSpace(model, {
      layout,
      successors: offers,
      sampler: sampling,
      maxBytes: bytes,
    });
  }

  #walkIn(terrain: StateSpace): RandomRun {
    const draw = createPickerFactory(this.plan.guide, terrain.cache, {
      actionCounts: this.statistics.actionCounts,
      visits: this.#visits,
    });
    return new RandomRun(terrain, draw, this.initials, this.plan);
  }

  /** What to say when it did not come back; it is over then. */
  createHangError({ message }: Error): SpecError {
    discardArrays();
    const { lastAction: at } = this.successors;
    const { spec, actions } = this.#model;
    return new SpecError(`${at >= 0 ? `${spec.name}.${actions[at].name}` : spec.name} ${message}`);
  }

  /** Goes on for about so many milliseconds, to the end of the last run or of the first that breaks a promise. */
  advance(milliseconds: number): "more" | "done" | "violated" {
    const until = performance.now() + milliseconds;
    do {
      for (let i = 0; i < STEPS_PER_CLOCK_READ; i++) {
        const end = this.#advance();
        if (end === "violation") return "violated";
        if (!this.#isWalking && this.statistics.runs >= this.plan.runs) return "done";
      }
    } while (performance.now() < until);
    return "more";
  }

  #advance(
    isMore = this.#isWalking || this.statistics.runs < this.plan.runs,
    onStep?: (step: number) => void,
  ): RunEnd | undefined {
    const { currentRun: walk, statistics: tally } = this;
    if (!isMore) return undefined;
    const end = this.#isWalking ? walk.step(onStep) : walk.begin(tally.runs + 1);
    this.#isWalking = end === undefined;
    if (end === "violation") this.#breached();
    if (end !== undefined) {
      tally.add(walk.actionCounts, walk.witnessBits, end);
      this.#visits.add(walk.visited);
    }
    return end;
  }

  /** Takes the next run once more to tell its steps; what guides it has not changed yet. */
  #told(): { readonly run: StepSequence; readonly breach: RunFailure | undefined } {
    const number = this.statistics.runs + 1;
    const terrain = this.#terrainOf(this.#model, this.plan.bytes);
    const walk = this.#walkIn(terrain);
    const steps: EnabledStep[] = [];
    let end = walk.begin(number);
    while (end === undefined) end = walk.step((step) => steps.push(terrain.cache.stepAt(step)));
    if (terrain.failure?.step !== undefined) steps.push(terrain.failure.step);
    return { run: { initial: walk.initial, steps }, breach: terrain.failure };
  }

  #breached(): void {
    const { run, breach = this.space.failure! } = this.#told();
    this.failingRun = { number: this.statistics.runs + 1, failure: breach, run };
  }

  /** Goes on in the same way with the next run, which is to be shown. */
  advanceShown(milliseconds: number): "more" | "done" {
    const until = performance.now() + milliseconds;
    do {
      if (this.#advanceShown() !== undefined) return "done";
    } while (performance.now() < until);
    return "more";
  }

  #advanceShown(): RunEnd | undefined {
    let step: EnabledStep | undefined;
    const end = this.#advance(true, (taken) => {
      step = this.space.cache.stepAt(taken);
    });
    this.shown ??= new TraceRecorder(this.#model, this.currentRun.initial);
    // What breaks a promise is shown as it is found, not as a step of this run.
    if (step !== undefined && end !== "violation") this.shown.add(step);
    return end;
  }

  /**
   * The same breach by a shorter run; undefined when it does not come to it again, so that it is no matter of the spec alone.
   * Pauses now and then, with the shortest run so far.
   */
  shrink({ failure: breach, run }: FailingRun): Generator<StepSequence, ShrunkRun | undefined> {
    const isWanted = ({ kind, property }: RunFailure) =>
      kind === breach.kind && property === breach.property;
    const model =
      breach.kind === "error" ? this.#model : restrictToProperty(this.#model, breach.property);
    return shrinkRun(model, this.#terrainOf(model, this.plan.bytes), this.initials, run, isWanted);
  }

  /** The words of the states on a run, and the breach at its end: this one, if one is given. */
  statesOn(
    run: StepSequence,
    wanted?: RunFailure,
  ): { readonly states: readonly Int32Array[]; readonly breach: RunFailure | undefined } {
    const model =
      wanted === undefined || wanted.kind === "error"
        ? this.#model
        : restrictToProperty(this.#model, wanted.property);
    const terrain = this.#terrainOf(model, this.plan.bytes);
    return new StepReplayer(model, terrain, this.initials, () => true).listStates(run);
  }
}

/** The model with no other promise than this one. */
const restrictToProperty = (model: Model, property: string): Model => {
  const named = <T extends { readonly name: string }>(all: readonly T[]) =>
    all.filter(({ name }) => name === property);
  return {
    ...model,
    invariants: named(model.invariants),
    steps: named(model.steps),
    witnesses: named(model.witnesses),
    refinements: named(model.refinements),
    deadlock: property === DEADLOCK && model.deadlock,
  };
};
