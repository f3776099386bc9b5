// A search by several threads, window by window. A window is a run of states of one depth; its chunks are dealt with by whoever is
// free, and stored in the order in which one thread would have stored them. The first thread stores chunks early, while the others
// still survey, which costs no more than in a search alone. All threads store the rest: they claim it by regions of the index, and
// then settle it. At the first chunk in which anything unusual happens a window ends, and what it did there is undone: the search
// deals with that chunk alone, and so tells of it as ever.

import { clearCounters, getCounters, withoutCounting } from "../kernel/kernel.ts";
import type { SharedTable, WindowKernel } from "../kernel/window-kernel.ts";
import type { Stepper } from "../search/stepper.ts";
import { nextCapacity } from "../state/store/arena-source.ts";
import { REGIONS } from "../state/store/table-source.ts";
import {
  CHUNK,
  CONTROL,
  type ControlBlock,
  countNewStates,
  type Phase,
  PROBES_PER_WINDOW,
} from "./control-block.ts";
import type { EventMonitor } from "./event-monitor.ts";
import { PhaseRunner } from "./phase-runner.ts";
import type { ExpansionError, WorkerPool } from "./worker-pool.ts";
import { createModelMismatchError } from "./worker-pool.ts";

/** What a search allows a window: so many states, and as many bytes for their table and images as there are and may come. */
export interface WindowLimits {
  readonly states: number;
  /** They get fewer during a window, as memos grow. */
  bytes(): number;
}

const isSameMemory = (one: SharedTable, other: SharedTable) =>
  one.arena === other.arena && one.parents === other.parents && one.table === other.table;

export class WindowScheduler {
  readonly #stepper: Stepper;
  readonly #window: WindowKernel;
  readonly #crew: WorkerPool;
  readonly #board: ControlBlock;
  readonly #watch: EventMonitor;
  readonly #part: PhaseRunner;
  readonly #restore: () => void;
  #memory: SharedTable;
  /** A chunk for each thread. */
  readonly #least: number;
  #states: number;
  #until = 0;
  /** Before this state the search goes on alone. */
  #aloneUntil = 0;
  #running: Generator<void, void> | undefined;
  readonly #mishaps: ExpansionError[] = [];
  opened = 0;

  /** `restore` has the search hear of its own steps again; one thread expands so many states in a millisecond. */
  constructor(
    stepper: Stepper,
    crew: WorkerPool,
    board: ControlBlock,
    watch: EventMonitor,
    restore: () => void,
    perMillisecond: number,
  ) {
    this.#stepper = stepper;
    this.#window = stepper.kernel.window!;
    this.#crew = crew;
    this.#board = board;
    this.#watch = watch;
    this.#restore = restore;
    this.#part = new PhaseRunner(stepper, board, 0, watch);
    this.#memory = this.memory;
    this.#least = crew.tuning.statesPerChunk * board.dimensions.threads;
    this.#states = Math.max(
      this.#least,
      Math.min(
        crew.tuning.firstWindow,
        Math.floor(perMillisecond * crew.tuning.maxWindowMs * board.dimensions.threads),
      ),
    );
  }

  /** All that threads share of what is found. */
  get memory(): SharedTable {
    return this.#window.memory;
  }

  get windowEnd(): number {
    return this.#board.control[CONTROL.to];
  }

  get isOpen(): boolean {
    return this.#running !== undefined;
  }

  /** Opens a window on the states at hand, if one is worth it. */
  open(end: number, witnessed: readonly boolean[], room: WindowLimits): boolean {
    const { head, isHalfExpanded } = this.#stepper.kernel;
    if (isHalfExpanded || head < this.#aloneUntil) return false;
    this.checkErrors();
    if (end - head < this.#crew.tuning.minWindow) return false;
    const { maxChunks: mostChunks, statesPerChunk } = this.#board.dimensions;
    const states = Math.min(this.#states, mostChunks * statesPerChunk, end - head);
    this.#board.witnessed.set(witnessed.map(Number));
    this.opened++;
    this.#running = this.#go(head, head + states, room);
    return true;
  }

  /** Goes on with the window that is open. */
  advance(until: number): void {
    this.#until = until;
    if (this.#running?.next().done) this.#running = undefined;
  }

  /** What went wrong in a window must go wrong again, or it hangs on something other than the state. */
  checkErrors(): void {
    const { head } = this.#stepper.kernel;
    this.#mishaps.push(...this.#watch.errors.splice(0), ...this.#crew.takeErrors());
    const passed = this.#mishaps.find(({ state }) => state < head);
    if (passed) throw passed.error;
  }

  *#go(from: number, to: number, room: WindowLimits): Generator<void, void> {
    const { control, dimensions: extent } = this.#board;
    const { kernel } = this.#stepper;
    const began = performance.now();
    const stored = kernel.count;
    const chunks = Math.ceil((to - from) / extent.statesPerChunk);
    Object.assign(control, {
      [CONTROL.from]: from,
      [CONTROL.to]: to,
      [CONTROL.chunks]: chunks,
      [CONTROL.stored]: stored,
    });
    Object.assign(control, {
      [CONTROL.earlyChunks]: 0,
      [CONTROL.storedEarly]: stored,
      [CONTROL.maxEarly]: this.#mostEarly(room),
    });
    control[CONTROL.firstEvent] = chunks;
    control[CONTROL.window]++;
    yield* this.#all("expand", chunks);
    yield* this.#try(control[CONTROL.firstEvent]);
    yield* this.#claim(Math.min(chunks, control[CONTROL.firstEvent]), room);
    const settled = this.#keep(room);
    yield* this.#all("store", settled);
    this.#commit(this.#clear(Math.min(settled, control[CONTROL.firstEvent]), settled), from, to);
    this.#resize(performance.now() - began, kernel.head - from, to - from);
    // Now, so that the next window can store early.
    Object.assign(control, {
      [CONTROL.from]: kernel.head,
      [CONTROL.stored]: kernel.count,
      [CONTROL.storedEarly]: kernel.count,
    });
    yield* this.#grow(kernel.count, room);
  }

  /** How many states there may be through chunks that are stored early. The arena may grow once for them; the index does not. */
  #mostEarly(room: WindowLimits): number {
    const capacity = this.#window.memory.parents.length;
    const fitting = [nextCapacity(capacity), capacity].find(
      (states) => this.#bytesFor(states) <= room.bytes(),
    );
    return Math.min(room.states, fitting ?? 0);
  }

  /** Has all threads take the same steps: what comes of them must be the same. */
  *#try(kept: number): Generator<void, void> {
    if (kept === 0) return;
    yield* this.#all("probe", kept);
    const { probes: tried } = this.#board;
    for (let i = PROBES_PER_WINDOW; i < tried.length; i++) {
      if (tried[i] !== tried[i % PROBES_PER_WINDOW])
        throw createModelMismatchError(this.#stepper.model);
    }
  }

  /** Has all threads do something about the first chunks, and does its own share. */
  *#all(duty: Phase, kept: number): Generator<void, void> {
    const { control } = this.#board;
    control[CONTROL.activeChunks] = kept;
    control[CONTROL.cursor] = control[CONTROL.earlyChunks];
    this.#renew();
    this.#crew.startPhase(duty);
    for (let isThrough = this.#own(duty, "start"); !isThrough; isThrough = this.#own(duty, "resume"))
      yield;
    while (!this.#crew.waitForPhase(this.#until)) yield;
  }

  /** Whether its share is done. The search may be asked, or ended, before the window is through: what it tells is as it was before. */
  #own(duty: Phase, how: "start" | "resume"): boolean {
    const { control } = this.#board;
    const { kernel } = this.#stepper;
    const isThrough = withoutCounting(kernel, () => {
      if (duty === "expand") clearCounters(kernel);
      return this.#part[how](duty, this.#until);
    });
    this.#window.setPosition(control[CONTROL.stored], control[CONTROL.from]);
    this.#restore();
    return isThrough;
  }

  #renew(): void {
    const { memory } = this;
    if (isSameMemory(memory, this.#memory)) return;
    this.#memory = memory;
    this.#crew.sendMemory(memory);
  }

  /** Has the candidates put into the index. Few of them may be new: it is made larger for all only when there was no room. */
  *#claim(surveyed: number, room: WindowLimits): Generator<void, void> {
    const { control, chunks, dimensions: extent } = this.#board;
    const [early, stored] = [control[CONTROL.earlyChunks], control[CONTROL.storedEarly]];
    this.#board.candidates.wonBefore.fill(0, early * extent.threads, (early + 1) * extent.threads);
    let candidates = 0;
    for (let row = early * CHUNK.rowLength; row < surveyed * CHUNK.rowLength; row += CHUNK.rowLength)
      candidates += chunks[row + CHUNK.end] - chunks[row + CHUNK.begin];
    for (const expected of [stored, stored + candidates]) {
      const kept = (yield* this.#grow(expected, room)) ? surveyed : early;
      control[CONTROL.overflows] = 0;
      yield* this.#all("claim", kept);
      if (control[CONTROL.overflows] === 0) return;
      this.#clear(early, kept);
    }
    control[CONTROL.activeChunks] = early;
  }

  /** Makes the index large enough for so many states; false if that would take more room than there is. */
  *#grow(states: number, room: WindowLimits): Generator<void, boolean> {
    const former = this.#window.memory.table;
    while (
      this.#window.needsLargerIndex(states) &&
      this.#stepper.kernel.bytes(states) + this.#window.indexGrowthBytes() <= room.bytes()
    )
      this.#window.growIndex();
    this.#board.control[CONTROL.oldRegionLength] = former.length / REGIONS;
    if (former !== this.#window.memory.table) yield* this.#all("reindex", 0);
    return !this.#window.needsLargerIndex(states);
  }

  /** Says where the new states of each chunk are stored. How many chunks fit. */
  #keep(room: WindowLimits): number {
    const { control, chunks } = this.#board;
    const claimed = control[CONTROL.activeChunks];
    let base = control[CONTROL.storedEarly];
    let fits = control[CONTROL.earlyChunks];
    for (; fits < claimed; fits++) {
      chunks[fits * CHUNK.rowLength + CHUNK.base] = base;
      const next = base + countNewStates(this.#board, fits);
      if (next > room.states || this.#bytesFor(next) > room.bytes()) break;
      base = next;
    }
    if (this.#window.needsLargerArena(base)) this.#window.growArena(base);
    return this.#clear(fits, claimed);
  }

  /** What is allocated with room for so many states. */
  #bytesFor(stored: number): number {
    const { arena, parents } = this.#window.memory;
    let capacity = parents.length;
    while (stored > capacity) capacity = nextCapacity(capacity);
    const wider = (capacity - parents.length) * (arena.length / parents.length + 1) * 4;
    return this.#stepper.kernel.bytes(stored) + wider;
  }

  /** Undoes the chunks between; gives the first of them. */
  #clear(kept: number, claimed: number): number {
    if (kept < claimed) this.#window.releaseClaims(kept, claimed);
    return kept;
  }

  /** The first chunks have become part of the search. */
  #commit(kept: number, from: number, to: number): void {
    const { control, chunks, counts, dimensions: extent } = this.#board;
    const { kernel } = this.#stepper;
    const stored =
      kept > control[CONTROL.earlyChunks]
        ? chunks[(kept - 1) * CHUNK.rowLength + CHUNK.base] + countNewStates(this.#board, kept - 1)
        : control[CONTROL.storedEarly];
    for (let chunk = 0; chunk < kept; chunk++) {
      let at = chunk * extent.counts;
      for (const counted of getCounters(kernel))
        for (let i = 0; i < counted.length; i++) counted[i] += counts[at++];
    }
    if (kept > 0) this.#noteFlags();
    const head = Math.min(to, from + kept * extent.statesPerChunk);
    this.#window.setPosition(stored, head);
    this.#window.setWitnessed(this.#board.witnessed);
    if (kept < control[CONTROL.chunks]) this.#forget();
    this.#aloneUntil =
      kept < control[CONTROL.chunks] ? Math.min(to, head + extent.statesPerChunk) : head;
  }

  /** What was met in chunks that were undone is not stored. */
  #forget(): void {
    const { control } = this.#board;
    control[CONTROL.validSince] = control[CONTROL.window] + 1;
    this.#window.setEpoch(control[CONTROL.validSince], control[CONTROL.validSince]);
  }

  #noteFlags(): void {
    const { flags, dimensions: extent } = this.#board;
    const { falsified, evaluated, premisesHeld } = this.#stepper.kernel;
    for (let thread = 0; thread < extent.threads; thread++) {
      let at = thread * extent.flags;
      for (const noted of [falsified, evaluated, premisesHeld])
        for (let i = 0; i < noted.length; i++) noted[i] |= flags[at++];
    }
  }

  #resize(milliseconds: number, dealtWith: number, states: number): void {
    if (dealtWith < states) this.#states = Math.max(this.#least, dealtWith);
    else if (states < this.#states) return;
    else if (milliseconds < this.#crew.tuning.minWindowMs) this.#states *= 2;
    else if (milliseconds > this.#crew.tuning.maxWindowMs)
      this.#states = Math.max(this.#least, this.#states >>> 1);
  }
}
