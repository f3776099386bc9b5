// The compiled engine's breadth-first search: slices, depths, findings; the work is the kernel's.
import { SpecError } from "../../../../specs/language/spec-error.ts";
import type { Model } from "../../../model/definition/model.ts";
import type { PlainState } from "../../../model/semantics/plain.ts";
import type { Checkpoint } from "../../../search/checkpoint.ts";
import type { Promised } from "../../../search/liveness/question.ts";
import type { GraphBuilder } from "../../../search/liveness/state-graph.ts";
import type { Coverage, Finding, LabelOf, Search } from "../../../search/search.ts";
import type { Kernel } from "../kernel/kernel.ts";
import type { Listener } from "../kernel/listener.ts";
import { PACE, type Pace } from "../kernel/pace.ts";
import { constantMappings } from "../memo/refinement/constant-mappings.ts";
import { RefinedStep, refinedBySteps } from "../memo/refinement/refined-by-steps.ts";
import { forget } from "../state/accessors/array-faces.ts";
import { type Crew, CrewLost, CrewStuck, MOST_CREWS } from "../threads/crew.ts";
import { Together } from "../threads/together.ts";
import { Beginning, type Tell } from "./beginning.ts";
import { blame } from "./blame.ts";
import { checkpointOf, goneOnFrom, type Heard } from "./checkpoint-of.ts";
import { cutBy, takenBy } from "./counted.ts";
import { coverageOf } from "./coverage.ts";
import { Findings } from "./findings.ts";
import { areFoundAgain } from "./found-again.ts";
import { graphOf } from "./graph-of.ts";
import { type Halted, haltedAt } from "./halted.ts";
import { listening } from "./listening.ts";
import { type Mark, markOf, restore } from "./mark.ts";
import { promisedBy } from "./promised-by.ts";
import { Runs } from "./runs.ts";
import { differing, sourcesOf } from "./sources.ts";
import { type Stepper, type StepperOf, usualStepper } from "./stepper.ts";

class CompiledSearch implements Search {
  readonly engine = "compiled";
  readonly #declared: Model;
  #model!: Model;
  readonly #pace: Pace;
  readonly #stepperOf: StepperOf;
  #stepper!: Stepper;
  #kernel!: Kernel;
  #refined!: readonly RefinedStep[];
  #runs!: Runs;
  readonly #findings: Findings;
  readonly #witnessed = new Map<string, number>();
  readonly #beginning: Beginning;
  #crew: Crew | undefined;
  #together: Together | undefined;
  /** How many crews had a thread that did not come back; and up to where the search then goes on alone. */
  #crewsStuck = 0;
  #aloneUntil = 0;
  #sampled: readonly string[] = [];
  /** Where the slice at hand began. */
  #mark: Mark | undefined;
  failure: Search["failure"];
  /** The depth being expanded, 0 while there are only initial states, and where it ends. */
  #level = 0;
  #levelEnd = 0;
  #levelSize = 0;
  growth: number | undefined;

  constructor(model: Model, pace: Pace, crew: Crew | undefined, stepperOf = usualStepper) {
    this.#stepperOf = stepperOf;
    this.#declared = model;
    this.#pace = pace;
    this.#crew = crew;
    this.#findings = new Findings((...found) => this.#runs.to(...found));
    this.#beginning = new Beginning(model, this.#found);
    this.#begin();
  }

  #begin(): void {
    const model = refinedBySteps(this.#declared);
    this.#model = model;
    const listener = this.#listener();
    this.#stepper = this.#stepperOf(model, this.#pace, listener, this.#crew !== undefined);
    const { layout, kernel, symmetry } = this.#stepper;
    this.#kernel = kernel;
    this.#runs = new Runs(kernel, layout, symmetry);
    this.#refined = RefinedStep.among(model.steps);
    const restore = () => this.#stepper.listenTo(listener);
    this.#together = this.#crew && new Together(this.#stepper, this.#crew, restore);
  }

  resume(): void {
    forget();
    const from = this.#kernel;
    this.#sampled = this.sampled;
    this.#renewCrew();
    this.#begin();
    if (this.#mark === undefined) return;
    this.#place(this.#mark);
    restore(this.#kernel, from, this.#mark);
  }

  /** What each thread was about is not known: this one does it again, and then goes on with others. */
  #renewCrew(): void {
    if (this.#crew === undefined) return;
    void this.#crew.end();
    this.#aloneUntil = this.#together?.until ?? 0;
    this.#crew = ++this.#crewsStuck < MOST_CREWS ? this.#crew.again() : undefined;
  }

  #place({ place, initialCut }: Mark): void {
    [this.#level, this.#levelEnd, this.#beginning.dealt] = place;
    this.#beginning.cut.splice(0, Number.POSITIVE_INFINITY, ...initialCut);
    this.#kernel.window?.sees(Uint8Array.from(this.#areWitnessed, Number));
  }

  checkpoint(): Checkpoint | undefined {
    this.#noteMark();
    return checkpointOf(this.#stepper, this.#mark!, { ...this.#heard, sampled: this.sampled });
  }

  get #heard(): Heard {
    return { findings: this.#findings, witnessed: this.#witnessed };
  }

  differenceFrom(checkpoint: Checkpoint): string | undefined {
    const part = differing(checkpoint.of, sourcesOf(this.#model, this.#stepper.layout));
    if (part !== undefined) return part;
    return areFoundAgain(checkpoint, new CompiledSearch(this.#declared, this.#pace, undefined))
      ? undefined
      : "what its actions do";
  }

  goOnFrom(checkpoint: Checkpoint): void {
    const { mark, sampled } = goneOnFrom(checkpoint, this.#stepper, this.#heard);
    this.#sampled = sampled;
    this.#place(mark);
    this.#noteMark();
  }

  advance(
    milliseconds: number,
    limits: { readonly states: number; readonly bytes: number },
  ): ReturnType<Search["advance"]> {
    const began = performance.now();
    const end = began + Math.min(milliseconds, this.#together?.patience ?? milliseconds);
    this.#noteMark();
    try {
      this.#stepper.mostBytes = limits.bytes;
      this.#kernel.store(limits.states);
      if (this.#beginning.dealt < this.#model.initials.length)
        this.#beginning.go(this.#stepper, this.#refined);
      do {
        if (this.#isWindowOpen(end, limits)) continue;
        if (this.#kernel.isFull) return "states";
        if (this.#kernel.head === this.#levelEnd && !this.#nextDepth()) {
          this.#noteMark();
          return this.#findings.areNew ? "violated" : "exhausted";
        }
        if (this.#bytesGrown > limits.bytes) return "memory";
        this.#stepper.expand(this.#levelEnd);
      } while (performance.now() < end);
      if (!this.#findings.areNew && this.#kernel.head >= this.#aloneUntil)
        this.#together?.attend(
          performance.now() - began,
          limits.bytes - this.bytes,
          this.#areWitnessed,
        );
      return "more";
    } catch (error) {
      if (error instanceof CrewStuck) return "broken";
      forget();
      throw error instanceof CrewLost ? error : this.#blamed(error);
    }
  }

  /** Of a state that is half expanded only a part is counted. */
  #noteMark(): void {
    if (this.#kernel.isHalfExpanded && this.#mark !== undefined) return;
    const { dealt, cut } = this.#beginning;
    this.#mark = markOf(this.#kernel, [this.#level, this.#levelEnd, dealt], cut);
  }

  readonly costs = () => this.#stepper.costs;
  readonly width = () => this.#stepper.width;
  readonly batched = () => this.#stepper.batching.expanded;

  goOn(): void {
    this.#findings.goOn();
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
      windows.settleMishaps();
      const bytes = () => limits.bytes - this.bytes + this.#kernel.bytes();
      const room = { states: limits.states, bytes };
      if (this.#findings.areNew || !windows.open(this.#levelEnd, this.#areWitnessed, room))
        return false;
    }
    windows.go(until);
    return true;
  }

  stuck({ message }: Error): SpecError {
    forget();
    return new SpecError(`${this.#halted().place} ${message}`);
  }

  #blamed(error: unknown): SpecError {
    const { place, state } = this.#halted();
    return blame(error, this.#model, place, state(), this.#level > 0);
  }

  #halted(): Halted {
    const halted = haltedAt(this.#model, this.#kernel, this.#runs, this.#level > 0);
    this.failure = halted;
    return halted;
  }

  /** False when nothing is left to expand, or when a violation was found at the depth just finished. */
  #nextDepth(): boolean {
    if (this.#kernel.head === this.#kernel.count || this.#findings.areNew) return false;
    this.#level++;
    const { head, count } = this.#kernel;
    this.growth = this.#levelSize > 0 ? (count - head) / this.#levelSize : undefined;
    [this.#levelSize, this.#levelEnd] = [count - head, count];
    this.#noteMark(); // A limit may end the search before the next slice.
    return true;
  }

  readonly #found: Tell = (kind, property, place, state, ordinal, last) => {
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

  #listener(): Listener {
    return listening(this.#model, {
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
    return [...taken, ...allowCut].reduce((sum, n) => sum + n, this.#beginning.dealt);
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
      (sum, { bytesGrown }) => sum + bytesGrown,
      this.#kernel.bytesGrown() + beside,
    );
  }
  get cut(): Readonly<Record<string, number>> {
    return cutBy(this.#model, this.#kernel, this.#beginning.cut);
  }
  get taken(): Readonly<Record<string, number>> {
    return takenBy(this.#model, this.#kernel);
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
    return this.#runs.toEach(this.#witnessed);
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
  coverage(): Coverage {
    const mappingsNeverChanged = constantMappings(this.#refined, this.#kernel, this.#stepper.view);
    return { ...coverageOf(this.#model, this.#stepper.layout, this.#kernel), mappingsNeverChanged };
  }
  graph(labelOf: LabelOf): Generator<GraphBuilder, GraphBuilder> {
    return graphOf(this.#stepper, labelOf);
  }
  promised(): readonly Promised[] {
    return promisedBy(this.#kernel, this.#stepper.view, this.#model.liveness, (state) =>
      this.#runs.at(state),
    );
  }
  stateAt(index: number): PlainState {
    return this.#runs.at(index);
  }
  async end(): Promise<void> {
    await this.#crew?.end();
  }
  stored(): Iterable<PlainState> {
    return this.#runs.all();
  }
}

/** A search by this thread, and by a crew if there is one. */
export const compiledSearch = (
  model: Model,
  pace = PACE,
  crew?: Crew,
  stepperOf?: StepperOf,
): Search => new CompiledSearch(model, pace, crew, stepperOf);
