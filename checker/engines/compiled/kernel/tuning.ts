// How often a search looks up: for the clock, for the reference engine, and for code to be made.

export const STATES_PER_CLOCK_CHECK = 256;

/** When the search trusts itself; tests of it have it trust sooner. */
export interface Tuning {
  /** Every step is compared with the reference engine until so many are, and then those of one state in so many. */
  readonly comparedSteps: number;
  readonly comparedStates: number;
  /** Recipes become code after so many states, and again each time that there are CODED_AGAIN times as many. */
  readonly compileFrom: number;
  /** Successors that were met a little before are left out once so many states are stored. */
  readonly recentCacheFrom: number;
  /** States are expanded in WebAssembly after so many, or once so many are stored; never, if it is left out. */
  readonly wasmFrom?: number;
  /** Its memos are judged, and perhaps split, when their misses have cost so much. */
  readonly memoReviewCost?: number;
  /** A memo that reads at most so many bits stays a table, which is faster than a tree: it will soon have all their values. */
  readonly narrowBits?: number;
  /** A table of steps that has so many bytes gets rows, which answer for it more quickly. */
  readonly rowsFromBytes?: number;
  /** Whether stored states are compressed, which is slower. Only for a search by one thread. */
  readonly isCompressed?: boolean;
}
export const DEFAULT_TUNING: Tuning = {
  comparedSteps: 10_000,
  comparedStates: 4_096,
  compileFrom: 1_000,
  recentCacheFrom: 10_000,
  wasmFrom: 4_000,
  narrowBits: 20,
};

/** To ask a guard in vain is so many times cheaper than to compare a step, and not for nothing either. */
export const CHOICES_PER_STEP = 16;

/** Of recipes that are remembered fewer steps are compared: what each does was compared when it was learnt. */
export const MEMOIZED_COMPARISON_DIVISOR = 10;

export const RECOMPILE_FACTOR = 4;

/** ... unless hardly more is known: new code is slow until it is optimised, and what it lacks is looked up. */
export const MIN_RECOMPILE_GROWTH = 1.2;
