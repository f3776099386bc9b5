// How a search comes by other threads: it begins alone, has them made when they are worth it, and goes on meanwhile.
import type { SingleThreadReason } from "../../../result.ts";
import { withoutCounting } from "../kernel/kernel.ts";
import type { Stepper } from "../search/stepper.ts";
import { computeFingerprint } from "../state/fingerprint.ts";
import {
  type BlockDimensions,
  candidateCapacity,
  controlBlockBytes,
  createControlBlock,
} from "./control-block.ts";
import { EventMonitor } from "./event-monitor.ts";
import { QueueForecast, ThroughputMeter } from "./forecast.ts";
import { probeStates } from "./probe.ts";
import { WindowScheduler } from "./window-scheduler.ts";
import type { WorkerPool } from "./worker-pool.ts";
import { createModelMismatchError } from "./worker-pool.ts";

/** States that all threads expand before they search together: what comes of it must be the same. */
const INITIAL_PROBES = 64;
const MAX_CHUNKS = 2_048;
const POLL_SLICE_MS = 10;

type PoolStage = "notStarted" | "starting" | "warmingUp" | "running" | "abandoned";

export class ParallelSearch {
  readonly #stepper: Stepper;
  readonly #crew: WorkerPool;
  readonly #watch = new EventMonitor();
  readonly #restore: () => void;
  #stage: PoolStage = "notStarted";
  #alone: SingleThreadReason = { why: "short" };
  readonly #lately = new ThroughputMeter();
  readonly #outlook = new QueueForecast();
  #tried: readonly number[] = [];
  #extent: BlockDimensions | undefined;
  #joining: WindowScheduler | undefined;
  #windows: WindowScheduler | undefined;

  constructor(stepper: Stepper, crew: WorkerPool, restore: () => void) {
    this.#stepper = stepper;
    this.#crew = crew;
    this.#restore = restore;
  }

  /** Once all are there. */
  get windows(): WindowScheduler | undefined {
    return this.#windows;
  }

  /** The end of the last window: states before it may be half dealt with. */
  get windowEnd(): number {
    return this.#windows?.windowEnd ?? 0;
  }

  /** How long a slice may be: who is waited for is looked for often. */
  get maxSliceMs(): number {
    return this.#stage === "starting" || this.#stage === "warmingUp"
      ? POLL_SLICE_MS
      : Number.POSITIVE_INFINITY;
  }

  /** How many threads have searched, and why not more. */
  get used(): { readonly threads: number; readonly alone?: SingleThreadReason } {
    return this.#windows !== undefined && this.#windows.opened > 0
      ? { threads: this.#crew.workerCount + 1 }
      : { threads: 1, alone: this.#alone };
  }

  get bytes(): number {
    return this.#extent === undefined ? 0 : controlBlockBytes(this.#extent);
  }

  /** Between slices, the last of which took so many milliseconds. Throws when one of the threads has ended, or is another's. */
  update(milliseconds: number, bytesLeft: number, witnessed: readonly boolean[]): void {
    const { head, count, isHalfExpanded } = this.#stepper.kernel;
    this.#lately.record(milliseconds, this.#stepper.warmUpMs, head);
    this.#outlook.record(head, count - head);
    if (this.#stage === "notStarted" && this.#isWorthIt(count - head)) {
      this.#crew.start();
      this.#stage = "starting";
      this.#alone = { why: "late" };
    } else if (this.#stage === "starting" && head > 0 && !isHalfExpanded)
      this.#join(bytesLeft, witnessed);
    else if (this.#stage === "warmingUp") this.#begin();
  }

  #isWorthIt(waiting: number): boolean {
    const {
      longQueue,
      growingQueue,
      growingMs: growingMilliseconds,
      minQueue: fromQueue,
      minSteadyMs: fromMilliseconds,
    } = this.#crew.tuning;
    const {
      startCostMs: cost,
      warmUpCostFactor: costOfWarmUp,
      shareOfRemaining: worthOfComing,
      shareOfElapsed: worthOfSpent,
    } = this.#crew.tuning;
    const { elapsedMs: spent, steadyMs: fast, rate } = this.#lately;
    if (waiting >= longQueue) return true;
    if (waiting >= growingQueue && spent >= growingMilliseconds && this.#outlook.isGrowing)
      return true;
    if (waiting < fromQueue || fast < fromMilliseconds) return false;
    const worth =
      worthOfComing * (rate > 0 ? this.#outlook.remaining / rate : 0) + worthOfSpent * spent;
    return cost + costOfWarmUp * this.#stepper.warmUpMs <= worth;
  }

  #join(bytesLeft: number, witnessed: readonly boolean[]): void {
    const built = this.#crew.pollBuilds();
    if (built === undefined) return;
    const { model, layout, kernel } = this.#stepper;
    const fingerprint = computeFingerprint(model, layout);
    for (const one of built) {
      if ("failed" in one) return this.#stayAlone({ why: "unbuilt", message: one.failed });
      if (one.fingerprint !== fingerprint) throw createModelMismatchError(model);
    }
    const extent = this.#extentOf();
    if (controlBlockBytes(extent) > bytesLeft) return this.#stayAlone({ why: "memory" });
    this.#extent = extent;
    const { head } = kernel;
    const many = Math.min(INITIAL_PROBES, head);
    const states = Array.from({ length: many }, (_, i) => Math.floor((i * head) / many));
    this.#tried = this.#aside(() => probeStates(this.#stepper, this.#watch, states));
    const board = createControlBlock(extent);
    board.witnessed.set(witnessed.map(Number));
    this.#joining = new WindowScheduler(
      this.#stepper,
      this.#crew,
      board,
      this.#watch,
      this.#restore,
      this.#lately.rate,
    );
    const { minWarmUpMs: least } = this.#crew.tuning;
    const practice = { minMs: least, maxMs: least + this.#stepper.warmUpMs };
    this.#crew.join({
      block: board,
      memory: this.#joining.memory,
      probeStates: states,
      expanded: head,
      warmUp: practice,
    });
    this.#stage = "warmingUp";
  }

  #begin(): void {
    const tried = this.#crew.pollProbes();
    if (tried === undefined) return;
    if (tried.some((one) => one.join() !== this.#tried.join()))
      throw createModelMismatchError(this.#stepper.model);
    this.#windows = this.#joining;
    this.#stage = "running";
  }

  #stayAlone(alone: SingleThreadReason): void {
    this.#alone = alone;
    this.#stage = "abandoned";
  }

  #extentOf(): BlockDimensions {
    const { model, layout, kernel } = this.#stepper;
    const { falsified, evaluated, premisesHeld, taken, withinCut, allowCut } = kernel;
    return {
      threads: this.#crew.workerCount + 1,
      statesPerChunk: this.#crew.tuning.statesPerChunk,
      maxChunks: MAX_CHUNKS,
      words: layout.words,
      candidates: candidateCapacity(layout.words, this.#crew.tuning.maxCandidates),
      counts: taken.length + withinCut.length + allowCut.length,
      flags: falsified.length + evaluated.length + premisesHeld.length,
      witnesses: model.witnesses.length,
    };
  }

  /** Expands states that are expanded already, without a trace in the search. */
  #aside<T>(run: () => T): T {
    const { kernel } = this.#stepper;
    const { count, head } = kernel;
    try {
      return withoutCounting(kernel, run);
    } finally {
      kernel.window!.setPosition(count, head);
      this.#restore();
    }
  }
}
