// One thread's part in a window.

import { clearCounters, getCounters } from "../kernel/kernel.ts";
import type { WindowKernel } from "../kernel/window-kernel.ts";
import type { Stepper } from "../search/stepper.ts";
import { REGIONS } from "../state/store/table-source.ts";
import {
  CHUNK,
  CONTROL,
  type ControlBlock,
  type Phase,
  PROBES_PER_WINDOW,
} from "./control-block.ts";
import type { EventMonitor } from "./event-monitor.ts";
import { probeStates } from "./probe.ts";

/**
 * A thread's room for candidates, used as a ring: the room of a chunk is free again once the chunk is stored. So a window can be
 * long although the room is small.
 */
export class CandidateRing {
  readonly #start: number;
  readonly #end: number;
  /** The chunks that are not stored yet, the oldest first. */
  #held: { readonly chunk: number; readonly begin: number; readonly end: number }[] = [];

  constructor(start: number, size: number) {
    this.#start = start;
    this.#end = start + size;
  }

  clear(): void {
    this.#held = [];
  }

  /** The longest free stretch that follows the newest chunk or begins the ring, given that all chunks before `stored` are stored. */
  findFreeRange(stored: number): readonly [begin: number, end: number] {
    while (this.#held.length > 0 && this.#held[0].chunk < stored) this.#held.shift();
    if (this.#held.length === 0) return [this.#start, this.#end];
    const [oldest, next] = [this.#held[0].begin, this.#held.at(-1)!.end];
    if (next <= oldest) return [next, oldest];
    return oldest - this.#start > this.#end - next ? [this.#start, oldest] : [next, this.#end];
  }

  hold(chunk: number, begin: number, end: number): void {
    if (end > begin) this.#held.push({ chunk, begin, end });
  }
}

/** What is surveyed behind a run cannot be stored before the run is. */
const MAX_CHUNKS_PER_BATCH = 128;
/** The others may have to wait so long for a thread at the end of a window. */
const TARGET_BATCH_MS = 60;

/**
 * How many chunks a thread takes at once. A thread that is still learning the spec is many times slower than the others, and takes
 * few, so that they do not wait for it.
 */
export class BatchSizer {
  #chunks = 1;
  #spent = 0;
  #surveyed = 0;

  /** One more chunk is surveyed, in so many milliseconds. */
  record(milliseconds: number): void {
    this.#spent += milliseconds;
    this.#surveyed++;
  }

  /** For the next run, by the speed since it was last asked. */
  next(): number {
    if (this.#surveyed > 0) {
      const fitting = Math.floor((TARGET_BATCH_MS * this.#surveyed) / this.#spent);
      this.#chunks = Math.max(1, Math.min(fitting, 2 * this.#chunks, MAX_CHUNKS_PER_BATCH));
    }
    this.#spent = this.#surveyed = 0;
    return this.#chunks;
  }
}

/** The regions of the index that are a thread's, as bits. */
const assignRegions = (thread: number, threads: number): number => {
  let regions = 0;
  for (let region = 0; region < REGIONS; region++)
    if (Math.floor((region * threads) / REGIONS) === thread) regions |= 1 << region;
  return regions;
};

export class PhaseRunner {
  readonly #stepper: Stepper;
  readonly #window: WindowKernel;
  readonly #board: ControlBlock;
  readonly #thread: number;
  readonly #watch: EventMonitor;
  readonly #ring: CandidateRing;
  readonly #stride = new BatchSizer();
  /** The chunks that it has taken and not begun. */
  #chunk = 0;
  #runEnd = 0;

  constructor(stepper: Stepper, board: ControlBlock, thread: number, watch: EventMonitor) {
    this.#stepper = stepper;
    this.#window = stepper.kernel.window!;
    this.#board = board;
    this.#thread = thread;
    this.#watch = watch;
    const { threads, candidates } = board.dimensions;
    this.#ring = new CandidateRing(thread * candidates, candidates);
    this.#window.join(board.candidates, {
      thread,
      threads,
      regions: assignRegions(thread, threads),
    });
  }

  /** Does its share of what all do. A survey pauses at that time, and gives false: `resume` goes on with it. */
  start(duty: Phase, until = Number.POSITIVE_INFINITY): boolean {
    this.#chunk = this.#runEnd = 0;
    this.#ring.clear();
    return this.resume(duty, until);
  }

  resume(duty: Phase, until: number): boolean {
    const { control, witnessed } = this.#board;
    this.#window.setPosition(control[CONTROL.storedEarly], control[CONTROL.from]);
    this.#stepper.setListener(this.#watch.listener);
    // A witness that this thread saw in a chunk that was undone is looked for again.
    this.#window.setWitnessed(witnessed);
    if (duty === "expand" && !this.#survey(until)) return false;
    if (duty === "probe") this.#try();
    else if (duty === "claim") this.#claim();
    else if (duty === "reindex") this.#window.rebuildIndex(control[CONTROL.oldRegionLength] * REGIONS);
    else if (duty === "store") this.#settle();
    this.#noteFlags();
    return true;
  }

  /** Takes chunk after chunk, until none is left or one before it has turned out unusual. */
  #taken(): number {
    const { control, dimensions: extent } = this.#board;
    if (this.#chunk === this.#runEnd) {
      // Neighbours have successors in common, which a thread's filter drops. Runs get shorter, so that all threads end together.
      const left = control[CONTROL.activeChunks] - Atomics.load(control, CONTROL.cursor);
      const run = Math.max(
        1,
        Math.min(this.#stride.next(), Math.floor(left / (2 * extent.threads))),
      );
      this.#chunk = Atomics.add(control, CONTROL.cursor, run);
      this.#runEnd = this.#chunk + run;
    }
    const chunk = this.#chunk++;
    return chunk < control[CONTROL.activeChunks] && chunk < Atomics.load(control, CONTROL.firstEvent)
      ? chunk
      : -1;
  }

  /** What goes wrong in a chunk is to go wrong again before the search, alone, is past the chunk's last state. */
  #lastOf(chunk: number): number {
    const { control, dimensions: extent } = this.#board;
    return (
      Math.min(control[CONTROL.from] + (chunk + 1) * extent.statesPerChunk, control[CONTROL.to]) - 1
    );
  }

  #unusual(chunk: number): void {
    const { control } = this.#board;
    for (
      let least = Atomics.load(control, CONTROL.firstEvent);
      chunk < least;
      least = Atomics.load(control, CONTROL.firstEvent)
    )
      Atomics.compareExchange(control, CONTROL.firstEvent, least, chunk);
  }

  /** Whether it is through before that time. */
  #survey(until: number): boolean {
    const { control } = this.#board;
    this.#window.setEpoch(control[CONTROL.window], control[CONTROL.validSince]);
    do {
      // The first thread stores between its runs, not within them: storing pushes the memos and the filter out of the cache.
      const mayStore =
        this.#thread === 0 && this.#chunk === this.#runEnd && control[CONTROL.maxEarly] > 0;
      if (mayStore && this.#storedNext()) continue;
      const chunk = this.#taken();
      if (chunk < 0 || !this.#surveyed(chunk)) return true;
    } while (performance.now() < until);
    return false;
  }

  /** False if the chunk is unusual. */
  #surveyed(chunk: number): boolean {
    const { control, chunks, dimensions: extent } = this.#board;
    const from = control[CONTROL.from] + chunk * extent.statesPerChunk;
    const last = this.#lastOf(chunk);
    const [begin, limit] = this.#ring.findFreeRange(Atomics.load(control, CONTROL.earlyChunks));
    const began = performance.now();
    let end = -1;
    const isUnusual = this.#watch.detect(() => {
      end = this.#stepper.expandChunk(from, last + 1, begin, limit);
    }, last);
    this.#stride.record(performance.now() - began);
    this.#moveCounts(chunk);
    if (isUnusual || end < 0) {
      this.#unusual(chunk);
      return false;
    }
    this.#ring.hold(chunk, begin, end);
    chunks[chunk * CHUNK.rowLength + CHUNK.end] = end;
    chunks[chunk * CHUNK.rowLength + CHUNK.begin] = begin;
    Atomics.store(chunks, chunk * CHUNK.rowLength + CHUNK.window, control[CONTROL.window]);
    return true;
  }

  /** Stores the next chunk if it is surveyed, and the other threads still have some to take. Otherwise they can help to store. */
  #storedNext(): boolean {
    const { control, chunks } = this.#board;
    const chunk = control[CONTROL.earlyChunks];
    const row = chunk * CHUNK.rowLength;
    if (Atomics.load(control, CONTROL.cursor) >= Atomics.load(control, CONTROL.firstEvent))
      return false;
    if (Atomics.load(chunks, row + CHUNK.window) !== control[CONTROL.window]) return false;
    let fits = false;
    const isUnusual = this.#watch.detect(() => {
      fits = this.#window.store(
        chunks[row + CHUNK.begin],
        chunks[row + CHUNK.end],
        control[CONTROL.maxEarly],
      );
    }, this.#lastOf(chunk));
    if (isUnusual) {
      this.#window.rollBack(control[CONTROL.storedEarly]);
      this.#unusual(chunk);
    }
    if (isUnusual || !fits) {
      control[CONTROL.maxEarly] = 0;
      return false;
    }
    Atomics.add(control, CONTROL.earlyChunks, 1);
    control[CONTROL.storedEarly] = this.#stepper.kernel.count;
    return true;
  }

  #try(): void {
    const { control, probes: tried } = this.#board;
    const from = control[CONTROL.from];
    const to = Math.min(
      control[CONTROL.to],
      from + control[CONTROL.activeChunks] * this.#board.dimensions.statesPerChunk,
    );
    const states = Array.from(
      { length: PROBES_PER_WINDOW },
      (_, i) => from + Math.floor(((to - 1 - from) * i) / (PROBES_PER_WINDOW - 1)),
    );
    tried.set(probeStates(this.#stepper, this.#watch, states), this.#thread * PROBES_PER_WINDOW);
    clearCounters(this.#stepper.kernel);
  }

  /** What the kernel has counted is the chunk's, and counted no more. */
  #moveCounts(chunk: number): void {
    const { kernel } = this.#stepper;
    let at = chunk * this.#board.dimensions.counts;
    for (const counted of getCounters(kernel)) {
      this.#board.counts.set(counted, at);
      at += counted.length;
    }
    clearCounters(kernel);
  }

  #claim(): void {
    const { control, chunks } = this.#board;
    let isCrowded = false;
    for (let chunk = control[CONTROL.earlyChunks]; chunk < control[CONTROL.activeChunks]; chunk++) {
      const row = chunk * CHUNK.rowLength;
      if (!this.#window.claim(chunk, chunks[row + CHUNK.begin], chunks[row + CHUNK.end]))
        isCrowded = true;
    }
    if (isCrowded) Atomics.add(control, CONTROL.overflows, 1);
  }

  #settle(): void {
    const { chunks } = this.#board;
    for (let chunk = this.#taken(); chunk >= 0; chunk = this.#taken()) {
      const row = chunk * CHUNK.rowLength;
      const [begin, end, base] = [
        chunks[row + CHUNK.begin],
        chunks[row + CHUNK.end],
        chunks[row + CHUNK.base],
      ];
      const isUnusual = this.#watch.detect(
        () => this.#window.storeClaimed(chunk, begin, end, base),
        this.#lastOf(chunk),
      );
      if (isUnusual) {
        this.#unusual(chunk);
        return;
      }
    }
  }

  #noteFlags(): void {
    const { falsified, evaluated, premisesHeld } = this.#stepper.kernel;
    let at = this.#thread * this.#board.dimensions.flags;
    for (const flags of [falsified, evaluated, premisesHeld]) {
      this.#board.flags.set(flags, at);
      at += flags.length;
    }
  }
}
