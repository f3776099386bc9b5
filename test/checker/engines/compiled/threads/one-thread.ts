// A crew whose threads are all this one: they do their duties in turn, so that what each does first can be chosen.

import {
  DEFAULT_TUNING,
  type Tuning,
} from "../../../../../checker/engines/compiled/kernel/tuning.ts";
import type { SharedTable } from "../../../../../checker/engines/compiled/kernel/window-kernel.ts";
import {
  CONTROL,
  type ControlBlock,
} from "../../../../../checker/engines/compiled/threads/control-block.ts";
import { SearchWorker } from "../../../../../checker/engines/compiled/threads/search-worker.ts";
import type {
  BuildResult,
  ExpansionError,
  JoinRequest,
  PoolTuning,
  WorkerPool,
} from "../../../../../checker/engines/compiled/threads/worker-pool.ts";
import type { Model } from "../../../../../checker/model/definition/model.ts";

/** From the first state on, in windows and chunks of few states. */
export const AT_ONCE: PoolTuning = {
  minQueue: 0,
  minSteadyMs: 0,
  longQueue: Number.POSITIVE_INFINITY,
  growingQueue: Number.POSITIVE_INFINITY,
  growingMs: 0,
  startCostMs: 0,
  warmUpCostFactor: 0,
  loaderCostMs: 0,
  shareOfRemaining: 1,
  shareOfElapsed: 1,
  minWindow: 1,
  statesPerChunk: 3,
  firstWindow: 7,
  minWindowMs: 12,
  maxWindowMs: Number.POSITIVE_INFINITY,
  minWarmUpMs: 0,
  maxCandidates: 1_000,
};

export class OneThread implements WorkerPool {
  readonly workerCount: number;
  readonly tuning: PoolTuning;
  /** The index that all share. */
  table: Int32Array = new Int32Array();
  storedEarly = 0;
  readonly #model: Model;
  readonly #ofMembers: Tuning;
  readonly #share: number;
  #board: ControlBlock | undefined;
  #members: readonly SearchWorker[] = [];
  #numbers: number[][] = [];
  #mishaps: ExpansionError[] = [];

  /** The members survey this share of each window. If they leave a chunk to the search's own thread, it stores chunks early. */
  constructor(
    model: Model,
    threads: number,
    pace = AT_ONCE,
    ofMembers = DEFAULT_TUNING,
    share = 1,
  ) {
    this.#share = share;
    this.#model = model;
    this.workerCount = threads - 1;
    this.tuning = pace;
    this.#ofMembers = ofMembers;
  }

  start(): void {
    this.#members = Array.from(
      { length: this.workerCount },
      () => new SearchWorker(this.#model, this.#ofMembers),
    );
  }
  pollBuilds(): readonly BuildResult[] {
    return this.#members.map(({ fingerprint }) => ({ fingerprint }));
  }
  join(invitation: JoinRequest): void {
    this.table = invitation.memory.table;
    this.#board = invitation.block;
    this.#numbers = this.#members.map((member, i) => member.join(invitation, i + 1));
  }
  pollProbes(): readonly (readonly number[])[] {
    return this.#numbers;
  }
  sendMemory(memory: SharedTable): void {
    this.table = memory.table;
    for (const member of this.#members) member.adopt(memory);
  }
  startPhase(duty: Parameters<WorkerPool["startPhase"]>[0]): void {
    const { control } = this.#board!;
    const kept = control[CONTROL.activeChunks];
    if (duty === "expand") control[CONTROL.activeChunks] = Math.floor(kept * this.#share);
    else if (duty === "probe")
      this.storedEarly += control[CONTROL.storedEarly] - control[CONTROL.stored];
    for (const member of this.#members) this.#mishaps.push(...member.runPhase(duty));
    if (control[CONTROL.activeChunks] < kept)
      [control[CONTROL.cursor], control[CONTROL.activeChunks]] = [
        control[CONTROL.activeChunks],
        kept,
      ];
  }
  waitForPhase(): boolean {
    return true;
  }
  sampled(): readonly string[] {
    return this.#members.flatMap((member) => member.sampled);
  }
  createReplacement(): OneThread {
    return new OneThread(
      this.#model,
      this.workerCount + 1,
      this.tuning,
      this.#ofMembers,
      this.#share,
    );
  }
  takeErrors(): readonly ExpansionError[] {
    return this.#mishaps.splice(0);
  }
  async end(): Promise<void> {}
}
