// The compiled engine's breadth-first search: slices, depths, findings; the work is the kernel's.
import { SpecError } from "../../../specs/language/spec-error.ts";
import type { Model } from "../../model/definition/model.ts";
import type { PlainState } from "../../model/state/plain-state.ts";
import type { LivenessTable } from "../../search/liveness-table.ts";
import type {
  Checkpoint,
  Finding,
  Search,
  SearchCoverage,
  StepLabeler,
} from "../../search/search.ts";
import type { GraphBuilder } from "../../search/state-graph.ts";
import type { Kernel } from "./kernel/kernel.ts";
import type { KernelListener } from "./kernel/listener.ts";
import { DEFAULT_TUNING, type Tuning } from "./kernel/tuning.ts";
import {
  convertRefinementsToSteps,
  findConstantMappings,
  RefinedStep,
} from "./refinement/refined-step.ts";
import {
  createCheckpoint,
  createSavepoint,
  type Discoveries,
  findDifferingPart,
  hashModelParts,
  loadCheckpoint,
  reproducesFirstStates,
  restoreSavepoint,
  type Savepoint,
} from "./search/checkpoint.ts";
import { computeCoverage, countActions, countCuts } from "./search/coverage.ts";
import { explainError, type FailureSite, locateFailure } from "./search/failure.ts";
import { createListener, Findings, type ViolationHandler } from "./search/findings.ts";
import { InitialStates } from "./search/initial-states.ts";
import { buildLivenessTables, buildStateGraph } from "./search/liveness-graph.ts";
import { createStepper, type Stepper, type StepperFactory } from "./search/stepper.ts";
import { TraceReader } from "./search/trace-reader.ts";
import { discardArrays } from "./state/accessors/array-accessors.ts";
import { ParallelSearch } from "./threads/parallel-search.ts";
import { MAX_POOLS, WorkerLost, type WorkerPool, WorkerStuck } from "./threads/worker-pool.ts";

class CompiledSearch implements Search {
  readonly engine = "compiled";
  readonly #declared: Model;
  #model!: Model;
  readonly #pace: Tuning;
  readonly #stepperOf: StepperFactory;
  #stepper!: Stepper;
  #kernel!: Kernel;
  #refined!: readonly RefinedStep[];
  #runs!: TraceReader;
  readonly #findings: Findings;
  readonly #witnessed = new Map<string, number>();
  readonly #beginning: InitialStates;
  #crew: WorkerPool | undefined;
  #together: ParallelSearch | undefined;
  /** How many crews had a thread that did not come back; and up to where the search then goes on alone. */
  #crewsStuck = 0;
  #aloneUntil = 0;
  #sampled: readonly string[] = [];
  /** Where the slice at hand began. */
  #mark: Savepoint | undefined;
  failure: Search["failure"];
  /** The depth being expanded, 0 while there are only initial states, and where it ends. */
  #level = 0;
  #levelEnd = 0;
  #levelSize = 0;
  growth: number | undefined;

  constructor(model: Model, pace: Tuning, crew: WorkerPool | undefined, stepperOf = createStepper) {
    this.#stepperOf = stepperOf;
    this.#declared = model;
    this.#pace = pace;
    this.#crew = crew;
    this.#findings = new Findings((...found) => this.#runs.traceTo(...found));
    this.#beginning = new InitialStates(model, this.#found);
    this.#begin();
  }

  #begin(): void {
    const model = convertRefinementsToSteps(this.#declared);
    this.#model = model;
    const listener = this.#listener();
    this.#stepper = this.#stepperOf(model, this.#pace, listener, this.#crew !== undefined);
    const { layout, kernel, symmetry } = this.#stepper;
    this.#kernel = kernel;
    this.#runs = new TraceReader(kernel, layout, symmetry);
    this.#refined = RefinedStep.among(model.steps);
    const restore = () => this.#stepper.setListener(listener);
    this.#together = this.#crew && new ParallelSearch(this.#stepper, this.#crew, restore);
  }

  recover(): void {
    discardArrays();
    const from = this.#kernel;
    this.#sampled = this.sampled;
    this.#renewCrew();
    this.#begin();
    if (this.#mark === undefined) return;
    this.#place(this.#mark);
    restoreSavepoint(this.#kernel, from, this.#mark);
  }

  /** What each thread was about is not known: this one does it again, and then goes on with others. */
  #renewCrew(): void {
    if (this.#crew === undefined) return;
    void this.#crew.end();
    this.#aloneUntil = this.#together?.windowEnd ?? 0;
    this.#crew = ++this.#crewsStuck < MAX_POOLS ? this.#crew.createReplacement() : undefined;
  }

  #place({ place, initialCut }: Savepoint): void {
    [this.#level, this.#levelEnd, this.#beginning.processed] = place;
    this.#beginning.cut.splice(0, Number.POSITIVE_INFINITY, ...initialCut);
    this.#kernel.window?.setWitnessed(Uint8Array.from(this.#areWitnessed, Number));
  }

  checkpoint(): Checkpoint | undefined {
    this.#noteMark();
    return createCheckpoint(this.#stepper, this.#mark!, { ...this.#heard, sampled: this.sampled });
  }

  get #heard(): Discoveries {
    return { findings: this.#findings, witnessed: this.#witnessed };
  }

  findDifference(checkpoint: Checkpoint): string | undefined {
    const part = findDifferingPart(
      checkpoint.of,
      hashModelParts(this.#model, this.#stepper.layout),
    );
    if (part !== undefined) return part;
    return reproducesFirstStates(
      checkpoint,
      new CompiledSearch(this.#declared, this.#pace, undefined),
    )
      ? undefined
      : "what its actions do";
  }

  restoreCheckpoint(checkpoint: Checkpoint): void {
    const { mark, sampled } = loadCheckpoint(checkpoint, this.#stepper, this.#heard);
    this.#sampled = sampled;
    this.#place(mark);
    this.#noteMark();
  }

  advance(
    milliseconds: number,
    limits: { readonly states: number; readonly bytes: number },
  ): ReturnType<Search["advance"]> {
    const began = performance.now();
    const end = began + Math.min(milliseconds, this.#together?.maxSliceMs ?? milliseconds);
    this.#noteMark();
    try {
      this.#stepper.maxBytes = limits.bytes;
      this.#kernel.setMaxStates(limits.states);
      if (this.#beginning.processed < this.#model.initials.length)
        this.#beginning.addAll(this.#stepper, this.#refined);
      do {
        if (this.#isWindowOpen(end, limits)) continue;
        if (this.#kernel.isFull) return "states";
        if (this.#kernel.head === this.#levelEnd && !this.#nextDepth()) {
          this.#noteMark();
          return this.#findings.hasNew ? "violated" : "exhausted";
        }
        if (this.#bytesGrown > limits.bytes) return "memory";
        this.#stepper.expand(this.#levelEnd);
      } while (performance.now() < end);
      if (!this.#findings.hasNew && this.#kernel.head >= this.#aloneUntil)
        this.#together?.update(
          performance.now() - began,
          limits.bytes - this.bytes,
          this.#areWitnessed,
        );
      return "more";
    } catch (error) {
      if (error instanceof WorkerStuck) return "broken";
      discardArrays();
      throw error instanceof WorkerLost ? error : this.#blamed(error);
    }
  }

  /** Of a state that is half expanded only a part is counted. */
  #noteMark(): void {
    if (this.#kernel.isHalfExpanded && this.#mark !== undefined) return;
    const { processed: dealt, cut } = this.#beginning;
    this.#mark = createSavepoint(this.#kernel, [this.#level, this.#levelEnd, dealt], cut);
  }

  readonly costs = () => this.#stepper.costs;
  readonly width = () => this.#stepper.width;
  readonly batched = () => this.#stepper.batching.expanded;

  continueAfterViolation(): void {
    this.#findings.acknowledge();
  }

  get #areWitnessed(): boolean[] {
    return this.#model.witnesses.map(({ name }) => this.#witnessed.has(name));
  }

  /** Goes on with other threads, where they are there and it is worth it; that may take longer than until then. */
  #isWindowOpen(
    until: number,
    limits: { readonly states: number; readonly bytes: number },
  ): boolean {
    const windows = this.#together?.windows;
    if (windows === undefined) return false;
    if (!windows.isOpen) {
      windows.checkErrors();
      const bytes = () => limits.bytes - this.bytes + this.#kernel.bytes();
      const room = { states: limits.states, bytes };
      if (this.#findings.hasNew || !windows.open(this.#levelEnd, this.#areWitnessed, room))
        return false;
    }
    windows.advance(until);
    return true;
  }

  explainTimeout({ message }: Error): SpecError {
    discardArrays();
    return new SpecError(`${this.#halted().name} ${message}`);
  }

  #blamed(error: unknown): SpecError {
    const { name: place, state } = this.#halted();
    return explainError(error, this.#model, place, state(), this.#level > 0);
  }

  #halted(): FailureSite {
    const halted = locateFailure(this.#model, this.#kernel, this.#runs, this.#level > 0);
    this.failure = halted;
    return halted;
  }

  /** False when nothing is left to expand, or when a violation was found at the depth just finished. */
  #nextDepth(): boolean {
    if (this.#kernel.head === this.#kernel.count || this.#findings.hasNew) return false;
    this.#level++;
    const { head, count } = this.#kernel;
    this.growth = this.#levelSize > 0 ? (count - head) / this.#levelSize : undefined;
    [this.#levelSize, this.#levelEnd] = [count - head, count];
    this.#noteMark(); // A limit may end the search before the next slice.
    return true;
  }

  readonly #found: ViolationHandler = (kind, property, place, state, ordinal, last) => {
    const expanded = this.#level === 0 ? -1 : this.#kernel.head;
    this.#findings.add({
      kind,
      property,
      depth: this.#level + 1,
      order: [expanded, ordinal, place],
      state,
      last,
    });
  };

  #listener(): KernelListener {
    return createListener(this.#model, {
      ...this.#heard,
      found: this.#found,
      kernel: () => this.#kernel,
      level: () => this.#level,
    });
  }

  get states(): number {
    return this.#kernel.count;
  }
  get generated(): number {
    const { taken, allowCut } = this.#kernel;
    return [...taken, ...allowCut].reduce((sum, n) => sum + n, this.#beginning.processed);
  }
  get depth(): number {
    return this.#level + (this.#kernel.count > this.#levelEnd ? 1 : 0);
  }
  get queue(): number {
    return this.#kernel.count - this.#kernel.head;
  }
  get bytes(): number {
    const beside = (this.#together?.bytes ?? 0) + this.#stepper.batching.bytes;
    return this.#refined.reduce((sum, { bytes }) => sum + bytes, this.#kernel.bytes() + beside);
  }
  get #bytesGrown(): number {
    const beside = (this.#together?.bytes ?? 0) + this.#stepper.batching.bytes;
    return this.#refined.reduce(
      (sum, { bytesAfterGrowth }) => sum + bytesAfterGrowth,
      this.#kernel.bytesAfterGrowth() + beside,
    );
  }
  get cut(): Readonly<Record<string, number>> {
    return countCuts(this.#model, this.#kernel, this.#beginning.cut);
  }
  get taken(): Readonly<Record<string, number>> {
    return countActions(this.#model, this.#kernel);
  }
  get findings(): readonly Finding[] {
    const stands = new Set(
      this.#model.steps.flatMap(({ name, refines }) => (refines ? [name] : [])),
    );
    return this.#findings
      .sorted()
      .map((found) => (stands.has(found.property) ? { ...found, kind: "refinement" } : found));
  }
  get witnessed(): ReadonlyMap<string, { readonly depth: number; run(): PlainState[] }> {
    return this.#runs.tracesTo(this.#witnessed);
  }
  get perRepresentative(): number | undefined {
    return this.#stepper.symmetry?.microseconds;
  }
  get sampled(): readonly string[] {
    return [
      ...new Set([...this.#sampled, ...this.#stepper.sampled, ...(this.#crew?.sampled() ?? [])]),
    ];
  }
  get threads(): Search["threads"] {
    const used = this.#together?.used;
    return this.#crewsStuck > 0 && (used?.threads ?? 1) === 1
      ? { threads: 1, alone: { why: "stuck" } }
      : used;
  }
  coverage(): SearchCoverage {
    const mappingsNeverChanged = findConstantMappings(
      this.#refined,
      this.#kernel,
      this.#stepper.view,
    );
    return {
      ...computeCoverage(this.#model, this.#stepper.layout, this.#kernel),
      mappingsNeverChanged,
    };
  }
  buildGraph(labelOf: StepLabeler): Generator<GraphBuilder, GraphBuilder> {
    return buildStateGraph(this.#stepper, labelOf);
  }
  evaluateLiveness(): readonly LivenessTable[] {
    return buildLivenessTables(this.#kernel, this.#stepper.view, this.#model.liveness, (state) =>
      this.#runs.stateAt(state),
    );
  }
  stateAt(index: number): PlainState {
    return this.#runs.stateAt(index);
  }
  async end(): Promise<void> {
    await this.#crew?.end();
  }
  stored(): Iterable<PlainState> {
    return this.#runs.all();
  }
}

/** A search by this thread, and by a crew if there is one. */
export const createCompiledSearch = (
  model: Model,
  pace = DEFAULT_TUNING,
  crew?: WorkerPool,
  stepperOf?: StepperFactory,
): Search => new CompiledSearch(model, pace, crew, stepperOf);
