// Drives the random and the exhaustive search, counts their work, and enforces the limits.

import { getHeapStatistics } from "node:v8";
import type { StopReason } from "../../result.ts";
import type { Settings } from "../options.ts";
import type { ExploreProgress, Fault } from "../result.ts";
import type { Picker } from "../run/choice.ts";
import { History } from "../run/history.ts";
import { Run } from "../run/run.ts";
import { readRealSeconds } from "../sandbox/sandbox.ts";
import type { Scenario } from "../world.ts";
import { DepthFirstSearch } from "./depth-first.ts";
import { RandomPicker } from "./random-picker.ts";
import { parseSchedule, replaySchedule } from "./schedule.ts";

const PROGRESS_INTERVAL_SECONDS = 0.1;
/** The expected length of the first random schedule. */
const INITIAL_STEPS = 20;
const BYTES_PER_MIB = 2 ** 20;
/** Stopping here gives `incomplete` instead of a crash. */
const MAX_HEAP_SHARE = 0.8;

export class Exploration {
  schedules = 0;
  steps = 0;
  states = 0;
  cut = 0;
  coveredFaults: number | undefined;
  reachedHorizonMs: number | undefined;
  usesRandomness = false;
  usesClock = false;
  readonly injectedFaults = new Set<Fault>();
  stoppedBy: StopReason | undefined;
  failed: Run | undefined;
  readonly maxFaults: number;
  private readonly histories: History | undefined;
  private readonly startSeconds = readRealSeconds();
  private readonly startHeapBytes = process.memoryUsage().heapUsed;
  private lastProgressSeconds = 0;

  constructor(
    private readonly scenario: Scenario,
    readonly settings: Settings,
  ) {
    this.maxFaults = Object.values(settings.faults).reduce((sum, count) => sum + count, 0);
    this.histories = settings.reduce ? new History() : undefined;
  }

  get seconds(): number {
    return readRealSeconds() - this.startSeconds;
  }

  private get isOver(): boolean {
    return this.failed !== undefined || this.stoppedBy !== undefined;
  }

  async search(): Promise<void> {
    if (this.settings.replay !== undefined) {
      this.count(await replaySchedule(this.scenario, parseSchedule(this.settings.replay), false));
      return;
    }
    await this.searchRandomly();
    if (!this.settings.exhaustive) return;
    // Raising the number of faults one by one finds the simplest failures first.
    for (let faults = 0; faults <= this.maxFaults && !this.isOver; faults++) {
      const allowsMore = await this.searchExhaustively(faults);
      if (this.isOver) return;
      if (this.cut === 0) this.coveredFaults = allowsMore ? faults : this.maxFaults;
      if (!allowsMore) return;
    }
  }

  /** With reductions, these runs also test the assumption, in orders that sleep sets would skip. */
  private async searchRandomly(): Promise<void> {
    const { randomSchedules, seed } = this.settings;
    for (let index = 0; index < randomSchedules; index++) {
      if (this.shouldStop("random", this.maxFaults)) return;
      const expectedSteps = index === 0 ? INITIAL_STEPS : Math.max(1, this.steps / index);
      const picker = new RandomPicker(seed, index, expectedSteps);
      await this.run(picker, (seed + index) % Number.MAX_SAFE_INTEGER, this.maxFaults);
    }
  }

  /** Returns whether a higher number of faults would allow more schedules. */
  private async searchExhaustively(maxFaults: number): Promise<boolean> {
    const { reduce, preemptions, seed } = this.settings;
    const search = new DepthFirstSearch({
      cachesStates: reduce === true || reduce === "states",
      // Sleep sets would skip an order in favor of an equivalent one with too many preemptions.
      usesSleepSets: (reduce === true || reduce === "sleep") && preemptions === undefined,
    });
    let allowsMore = false;
    // The very first schedule runs twice, to test that the scenario is deterministic.
    let isRepeated = maxFaults > 0;
    while (!this.shouldStop("exhaustive", maxFaults)) {
      const { simulation, isCut } = await this.run(search, seed, maxFaults);
      allowsMore ||= simulation.hasReachedMaxFaults;
      if (isCut && isRepeated) this.cut++;
      this.states = Math.max(this.states, search.states);
      if (!isRepeated) search.rewind();
      else if (!search.advance()) break;
      isRepeated = true;
    }
    return allowsMore;
  }

  private async run(picker: Picker, seed: number, maxFaults: number): Promise<Run> {
    const { faults, steps, preemptions, skewMs } = this.settings;
    const run = await new Run({
      picker,
      seed,
      faults,
      maxFaults,
      maxSteps: steps,
      maxPreemptions: preemptions,
      skewMs,
      histories: this.histories,
    }).execute(this.scenario);
    this.count(run);
    return run;
  }

  private count(run: Run): void {
    const { simulation } = run;
    this.schedules++;
    this.steps += run.steps;
    this.usesRandomness ||= simulation.usesRandomness;
    this.usesClock ||= simulation.usesClock;
    for (const fault of simulation.faults) this.injectedFaults.add(fault);
    if (simulation.reachedHorizonMs !== undefined)
      this.reachedHorizonMs = Math.min(
        simulation.reachedHorizonMs,
        this.reachedHorizonMs ?? Infinity,
      );
    if (simulation.failure !== undefined) this.failed = run;
  }

  /** Also reports the progress. */
  private shouldStop(phase: ExploreProgress["phase"], faults: number): boolean {
    if (this.isOver) return true;
    const { seconds, schedules, states, settings } = this;
    if (seconds - this.lastProgressSeconds >= PROGRESS_INTERVAL_SECONDS) {
      this.lastProgressSeconds = seconds;
      settings.onProgress?.({ phase, schedules, states, faults, seconds });
      if (this.exceedsMemory()) this.stoppedBy = "memory";
    }
    if (settings.signal?.aborted) this.stoppedBy = "interrupted";
    else if (seconds > settings.seconds) this.stoppedBy = "time";
    else if (states > (settings.states ?? Infinity)) this.stoppedBy = "states";
    return this.isOver;
  }

  private exceedsMemory(): boolean {
    const { used_heap_size: used, heap_size_limit: available } = getHeapStatistics();
    const limit = (this.settings.memory ?? Infinity) * BYTES_PER_MIB;
    return used - this.startHeapBytes > limit || used > available * MAX_HEAP_SHARE;
  }
}
