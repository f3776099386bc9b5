// How threads that share a board wait for one another. Only what is read here is read atomically: it orders all else.
import type { Candidates } from "../kernel/window-kernel.ts";

// What the threads of a search share in a window, beside the state table: who does what, and what came of it.

/** What all threads do at a time. */
export const PHASES = ["expand", "probe", "claim", "store", "reindex", "end"] as const;
export type Phase = (typeof PHASES)[number];

/** Places in `control`. */
export const CONTROL = {
  /** Counts the duties that were given out. */
  sequence: 0,
  phase: 1,
  /** Threads beside the first that are through with their duty. */
  done: 2,
  /** Threads beside the first that are waiting for their first duty. */
  ready: 3,
  /** Counts how often the state table was replaced by a larger one. */
  memory: 4,
  /** The next chunk to be taken. */
  cursor: 5,
  /** The first chunk in which something unusual was met. */
  firstEvent: 6,
  /** The window: states from here on, before there, in so many chunks; of which so many are still to be dealt with. */
  from: 7,
  to: 8,
  chunks: 9,
  activeChunks: 10,
  /** States stored before the window. */
  stored: 11,
  /** Threads whose part of the index found no room. */
  overflows: 12,
  /** Counts the windows; and the first since which each became part of the search as a whole. */
  window: 13,
  validSince: 14,
  /** The chunks that the first thread stored during the survey, the states that there are with them, and how many there may be. */
  earlyChunks: 15,
  storedEarly: 16,
  maxEarly: 17,
  /** The length of a region before the index grew. That of the whole may not fit here. */
  oldRegionLength: 18,
} as const;

/** Numbers of a row in `chunks`: where its candidates begin and end, where its new states are stored, and the window that surveyed it. */
export const CHUNK = { begin: 0, end: 1, base: 2, window: 3, rowLength: 4 } as const;

/** States of a window that all threads expand, to be compared. */
export const PROBES_PER_WINDOW = 3;

/** What the board is made for. */
export interface BlockDimensions {
  readonly threads: number;
  readonly statesPerChunk: number;
  readonly maxChunks: number;
  /** Of a state. */
  readonly words: number;
  /** Candidates that each thread has room for. */
  readonly candidates: number;
  /** Counts kept of a chunk, and flags of a thread; and how many witnesses there are. */
  readonly counts: number;
  readonly flags: number;
  readonly witnesses: number;
}

export interface ControlBlock {
  readonly dimensions: BlockDimensions;
  readonly control: Int32Array;
  readonly chunks: Int32Array;
  /** By chunk, what the kernel counts. */
  readonly counts: Float64Array;
  /** By thread, what the kernel notes once and for all. */
  readonly flags: Uint8Array;
  readonly witnessed: Uint8Array;
  /** By thread, what came of the states that all expand. */
  readonly probes: Int32Array;
  readonly candidates: Candidates;
}

const allocateInts = (length: number) => new Int32Array(new SharedArrayBuffer(length * 4));
const allocateBytes = (length: number) => new Uint8Array(new SharedArrayBuffer(length));

export const createControlBlock = (extent: BlockDimensions): ControlBlock => {
  const { threads, maxChunks: mostChunks, words, counts, flags, witnesses } = extent;
  const candidates = threads * extent.candidates;
  const control = allocateInts(Object.keys(CONTROL).length);
  // What the search has met before the first window is stored.
  control[CONTROL.window] = control[CONTROL.validSince] = 1;
  return {
    dimensions: extent,
    control,
    chunks: allocateInts(mostChunks * CHUNK.rowLength),
    counts: new Float64Array(new SharedArrayBuffer(mostChunks * counts * 8)),
    flags: allocateBytes(threads * flags),
    witnessed: allocateBytes(witnesses),
    probes: allocateInts(threads * PROBES_PER_WINDOW),
    candidates: {
      words: allocateInts(candidates * words),
      hashes: allocateInts(candidates),
      parents: allocateInts(candidates),
      // One thread may win more than another.
      won: allocateInts(2 * candidates),
      slots: allocateInts(2 * candidates),
      wonBefore: allocateInts((mostChunks + 1) * threads),
    },
  };
};

/** How many of a chunk's candidates are new states. */
export const countNewStates = (
  { dimensions: { threads }, candidates: { wonBefore } }: ControlBlock,
  chunk: number,
): number => {
  let won = 0;
  for (let i = chunk * threads; i < (chunk + 1) * threads; i++)
    won += wonBefore[i + threads] - wonBefore[i];
  return won;
};

export const controlBlockBytes = ({
  threads,
  maxChunks: mostChunks,
  words,
  candidates,
  counts,
}: BlockDimensions): number =>
  threads * candidates * (words + 6) * 4 +
  mostChunks * (counts * 8 + (threads + CHUNK.rowLength) * 4);

const MAX_CANDIDATE_BYTES = 32 * 2 ** 20;

/** Room for candidates: so many at most, or fewer where a state is wide. */
export const candidateCapacity = (words: number, most: number): number =>
  Math.min(most, Math.floor(MAX_CANDIDATE_BYTES / ((words + 6) * 4)));

/** Looks before a thread goes to sleep: some tens of microseconds, about what it takes to wake it. */
const SPIN_COUNT = 4_000;

/** Gives out a duty to the other threads. */
export const announcePhase = ({ control }: ControlBlock, duty: Phase): void => {
  control[CONTROL.phase] = PHASES.indexOf(duty);
  Atomics.store(control, CONTROL.done, 0);
  Atomics.add(control, CONTROL.sequence, 1);
  Atomics.notify(control, CONTROL.sequence);
};

/** Waits for the duty of the turn after this one, or until that time. */
export const waitForNextPhase = (
  { control }: ControlBlock,
  sequence: number,
  until = Number.POSITIVE_INFINITY,
): Phase | undefined => {
  for (let look = 0; look < SPIN_COUNT; look++)
    if (Atomics.load(control, CONTROL.sequence) !== turn) return PHASES[control[CONTROL.phase]];
  while (Atomics.load(control, CONTROL.sequence) === turn)
    if (Atomics.wait(control, CONTROL.sequence, turn, until - performance.now()) === "timed-out")
      return undefined;
  return PHASES[control[CONTROL.phase]];
};

/** Says that this thread is through with its duty. */
export const reportPhaseDone = ({ control }: ControlBlock): void => {
  Atomics.add(control, CONTROL.done, 1);
  Atomics.notify(control, CONTROL.done);
};

/** Waits until all are through, or until that time. */
export const waitForWorkers = (
  { control, dimensions: extent }: ControlBlock,
  until: number,
): boolean => {
  const others = extent.threads - 1;
  for (let look = 0; look < SPIN_COUNT; look++)
    if (Atomics.load(control, CONTROL.done) === others) return true;
  for (
    let done = Atomics.load(control, CONTROL.done);
    done < others;
    done = Atomics.load(control, CONTROL.done)
  ) {
    const left = until - performance.now();
    if (left <= 0) return false;
    Atomics.wait(control, CONTROL.done, done, left);
  }
  return true;
};
