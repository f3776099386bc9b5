import type { Model } from "../model/definition/model.ts";
import type { StepPicker } from "./guide.ts";
import { createRandom, type Random } from "./random.ts";
import type { RunFailure, StateSpace } from "./state-space.ts";

// One random run, step by step.

/** What a run depends on, beside its number. */
export interface RunSettings {
  readonly seed: number;
  /** At most so many actions. */
  readonly depth: number;
}

export class RandomRun {
  readonly #terrain: StateSpace;
  readonly #drawOf: (run: number) => StepPicker;
  #draw: StepPicker;
  readonly #initials: readonly Int32Array[];
  readonly #rules: RunSettings;
  #random: Random = createRandom(0, 0);
  #state = -1;
  /** The initial state by its place among all, and how many steps were taken from it. */
  initial = 0;
  length = 0;
  /** Of each action, how often it was taken. */
  readonly actionCounts: Int32Array;
  /** Hashes of the states that it came by. */
  readonly visited: number[] = [];
  /** The witnesses reached, as bits. */
  readonly witnessBits: Int32Array;

  constructor(
    terrain: StateSpace,
    drawOf: (run: number) => StepPicker,
    initials: readonly Int32Array[],
    rules: RunSettings,
  ) {
    this.#terrain = terrain;
    this.#drawOf = drawOf;
    this.#draw = drawOf(1);
    this.#initials = initials;
    this.#rules = rules;
    this.actionCounts = new Int32Array(terrain.actionStatus.length);
    this.witnessBits = new Int32Array(terrain.cache.markInts);
  }

  /** Begins the run of this number; why it ends at once, if it does. */
  begin(run: number): RunEnd | undefined {
    this.#random = createRandom(this.#rules.seed, run);
    this.#draw = this.#drawOf(run);
    this.actionCounts.fill(0);
    this.witnessBits.fill(0);
    this.visited.length = 0;
    this.length = 0;
    this.initial = this.#random.below(this.#initials.length);
    this.#state = this.#terrain.start(this.#initials[this.initial]);
    if (this.#state < 0)
      return this.#terrain.failure === undefined ? "bounds" : this.#breached(this.#terrain.failure);
    this.#mark();
    return undefined;
  }

  /** Takes one step; why the run ends instead or with it, if it does. */
  step(onStep?: (step: number) => void): RunEnd | undefined {
    if (this.length >= this.#rules.depth) return "depth";
    const { cache: known } = this.#terrain;
    if (!known.isExpanded(this.#state)) this.#state = this.#terrain.expand(this.#state);
    if (this.#terrain.failure !== undefined) return this.#breached(this.#terrain.failure);
    if (known.stepCount(this.#state) === 0) return known.isCut(this.#state) ? "bounds" : "nothing";
    const step = this.#draw(this.#state, this.#random);
    onStep?.(step);
    this.actionCounts[known.action(step)]++;
    this.length++;
    this.#state = this.#terrain.follow(step);
    if (this.#state < 0) return this.#breached(this.#terrain.failure!);
    this.#mark();
    return undefined;
  }

  /** The step that breaks a promise counts as taken, and the state after it as reached. */
  #breached({ action, reached = [] }: RunFailure): RunEnd {
    if (action !== undefined) this.actionCounts[action]++;
    for (const i of reached) this.witnessBits[i >>> 5] |= 1 << (i & 31);
    return "violation";
  }

  #mark(): void {
    this.visited.push(this.#terrain.cache.hashOf(this.#state));
    for (let i = 0; i < this.witnessBits.length; i++)
      this.witnessBits[i] |= this.#terrain.cache.marks(this.#state, i);
  }
}

/** Why a run ended: at its depth, where nothing more changes, where every step is cut, or in a violation. */
export type RunEnd = "depth" | "nothing" | "bounds" | "violation";

/** What the runs did that are finished. */
export class RunStatistics {
  readonly actionCounts: Float64Array;
  /** In how many runs each witness was reached. */
  readonly witnessCounts: Float64Array;
  readonly ends: Record<RunEnd, number> = { depth: 0, nothing: 0, bounds: 0, violation: 0 };
  /** Actions taken, and those of the longest run. */
  steps = 0;
  longest = 0;
  runs = 0;

  constructor({ actions, witnesses }: Model) {
    this.actionCounts = new Float64Array(actions.length);
    this.witnessCounts = new Float64Array(witnesses.length);
  }

  /** Adds a run that has ended: how often it took each action, and which witnesses it reached. */
  add(taken: Int32Array, marks: Int32Array, end: RunEnd): void {
    let steps = 0;
    for (let action = 0; action < taken.length; action++) {
      this.actionCounts[action] += taken[action];
      steps += taken[action];
    }
    for (let i = 0; i < this.witnessCounts.length; i++)
      this.witnessCounts[i] += (marks[i >>> 5] >>> (i & 31)) & 1;
    this.steps += steps;
    this.longest = Math.max(this.longest, steps);
    this.ends[end]++;
    this.runs++;
  }
}
