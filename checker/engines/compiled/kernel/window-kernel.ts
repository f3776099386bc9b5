/** The state table of a search, as threads share it. */
export interface SharedTable {
  readonly arena: Int32Array;
  readonly parents: Int32Array;
  readonly table: Int32Array;
}

/** The successors of a window's states, repeats that were noticed at once left out; and what became of them. */
export interface Candidates {
  readonly words: Int32Array;
  readonly hashes: Int32Array;
  readonly parents: Int32Array;
  /** Of each thread a list of the candidates that are new states of its regions, and of their slots in the index. */
  readonly won: Int32Array;
  readonly slots: Int32Array;
  /** By chunk and thread: how long that list was before the chunk. */
  readonly wonBefore: Int32Array;
}

/** A thread among all, and the regions of the index that are its, as bits. */
export interface ThreadShare {
  readonly thread: number;
  readonly threads: number;
  readonly regions: number;
}

/** What the kernel of one thread does in a window. A candidate goes by its place among all. */
export interface WindowKernel {
  readonly memory: SharedTable;
  adoptMemory(memory: SharedTable): void;
  /** The search is no longer this thread's alone: where candidates lie, and what its share is. */
  join(candidates: Candidates, share: ThreadShare): void;
  /** So many states are stored, and this one is expanded next. */
  setPosition(stored: number, next: number): void;
  /** States met from now on bear this mark, and those that were met since that one are stored, or will be with the window. */
  setEpoch(now: number, since: number): void;
  /** Expands states and puts candidates from `at` on, before `end`; the place behind them, or -1 when there was no room. */
  expand(from: number, to: number, at: number, end: number): number;
  /** The same of one state, with its steps recorded. */
  expandRecorded(state: number, at: number, end: number): number;
  /** Stores a chunk's new states, and asks of them what is asked of new states; false, and nothing done, if they might not fit. */
  store(from: number, to: number, mostStored: number): boolean;
  /** Takes out what `store` has put behind so many states. */
  rollBack(stored: number): void;
  /** Puts a chunk's candidates of this thread's regions into the index, the first of those that are alike; false when there is no room. */
  claim(chunk: number, from: number, to: number): boolean;
  /** Stores those of a chunk's candidates that were won, from this place on, and asks of them what is asked of new states. */
  storeClaimed(chunk: number, from: number, to: number, index: number): void;
  /** Takes what was won in these chunks out of the index again. */
  releaseClaims(from: number, to: number): void;
  needsLargerArena(stored: number): boolean;
  needsLargerIndex(stored: number): boolean;
  growArena(stored: number): void;
  /** The bytes that a larger index would add. */
  indexGrowthBytes(): number;
  /** Makes the index larger. It is of no use until it is filled. */
  growIndex(): void;
  /** Does this thread's share in rebuilding the index, which had this length before. */
  rebuildIndex(former: number): void;
  /** Takes all steps from a state and lets them go: a number that tells one way of taking them from another. */
  dryRun(state: number): number;
  /** The same, with its steps recorded. */
  dryRunRecorded(state: number): number;
  /** Witnesses that were reached already are not asked for. */
  setWitnessed(witnessed: Uint8Array): void;
  /** Who is told of what is found. */
  setListener(listener: unknown): void;
}
