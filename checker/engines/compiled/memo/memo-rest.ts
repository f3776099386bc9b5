// Decides when the memos of a search rest, so that inlined code runs instead. For example:
//
//     states 0 to 2,000         memos   `pull` has 2,048 paths, and needs another in every third state
//     2,000 to 67,536           rest    for at least 65,536 states, or until there are four times as many
//     67,536 to 68,000          trial   the memos need 512 more paths at once, so they fail
//     68,000 to 272,000         rest
//     272,000 to 280,192        trial   they need fewer paths in 8,192 states, so they pass
//     from 280,192              memos
//
// A rest also ends if it is slower than the memos were, for all their learning. The decision affects
// only the speed of the search: both ways give the same steps, in the same order.
import type { CostMeter } from "./cost-meter.ts";

/** An action with fewer paths is no reason to rest. */
export const MIN_PATHS_TO_REST = 2_048;
const PATHS_PER_REVIEW = 512;
/** Memos do not pay if they need a path more often than once in this many states. */
const MIN_STATES_PER_PATH = 16;
/** They rest until the number of expanded states has grown by this factor. */
const REST_FACTOR = 4;
const MIN_REST_STATES = 2 ** 16;
/**
 * A trial may learn a path for this many states of the rest before it. That takes a small share of
 * the time, and a long search still completes a memo that only needs many paths once.
 */
const RESTED_STATES_PER_PATH = 512;
/** New code is slow until V8 has optimized it, so a rest ends early only after both of these. */
const MAX_LOST_MS = 500;
const MIN_TIMED_STATES = 2_048;

export type RestPhase = "memos" | "rest" | "trial";

/** How far a thread has come: the states that it has expanded, and the time that this took. */
export interface Effort {
  readonly states: number;
  readonly ms: number;
}

/** Whether an action can be inlined. Undefined while that is not known yet. */
type RestPermit = (action: number) => boolean | undefined;

export class MemoRest {
  phase: RestPhase = "memos";
  readonly #meters: readonly Pick<CostMeter, "learnt">[];
  readonly #canRest: RestPermit;
  #phaseStart: Effort = { states: 0, ms: 0 };
  /** By action: its paths and the effort at its last review, or at the start of the phase. */
  #reviews: { readonly paths: number; readonly effort: Effort }[] = [];
  /** The speed of the memos just before the current rest. */
  #memoMsPerState = 0;
  /** After a rest that was too slow, the next one waits until this many states are expanded. */
  #nextRestFrom = 0;
  #trialPaths = 0;

  constructor(meters: readonly Pick<CostMeter, "learnt">[], canRest: RestPermit) {
    this.#meters = meters;
    this.#canRest = canRest;
    this.#start("memos", this.#phaseStart);
  }

  /** Call this before each few states. */
  review(effort: Effort): RestPhase {
    if (this.phase === "memos") this.#reviewMemos(effort);
    else if (this.phase === "rest") this.#reviewRest(effort);
    else this.#reviewTrial(effort);
    return this.phase;
  }

  #reviewMemos(effort: Effort): void {
    for (let action = 0; action < this.#meters.length; action++) {
      const { learnt } = this.#meters[action];
      const last = this.#reviews[action];
      const paths = learnt - last.paths;
      if (paths < PATHS_PER_REVIEW) continue;
      const isFailing =
        learnt >= MIN_PATHS_TO_REST &&
        effort.states - last.effort.states < paths * MIN_STATES_PER_PATH &&
        effort.states >= this.#nextRestFrom;
      const shouldRest = isFailing && this.#canRest(action);
      if (shouldRest) return this.#startRest(last.effort, effort);
      if (shouldRest === false) this.#reviews[action] = { paths: learnt, effort };
    }
  }

  #reviewRest(effort: Effort): void {
    const start = this.#phaseStart;
    const states = effort.states - start.states;
    const lostMs = effort.ms - start.ms - states * this.#memoMsPerState;
    if (lostMs > MAX_LOST_MS && states >= MIN_TIMED_STATES) {
      this.#nextRestFrom = effort.states * REST_FACTOR;
      this.#start("memos", effort);
    } else if (states >= MIN_REST_STATES && effort.states >= start.states * REST_FACTOR) {
      this.#trialPaths = Math.max(PATHS_PER_REVIEW, states / RESTED_STATES_PER_PATH);
      this.#start("trial", effort);
    }
  }

  #reviewTrial(effort: Effort): void {
    let paths = 0;
    for (const [action, { learnt }] of this.#meters.entries()) {
      // An action that cannot be inlined learns its paths during a rest too.
      if (this.#canRest(action)) paths += learnt - this.#reviews[action].paths;
    }
    if (paths >= this.#trialPaths) this.#startRest(this.#phaseStart, effort);
    else if (effort.states - this.#phaseStart.states >= this.#trialPaths * MIN_STATES_PER_PATH)
      this.#start("memos", effort);
  }

  #startRest(failingSince: Effort, effort: Effort): void {
    this.#memoMsPerState =
      (effort.ms - failingSince.ms) / Math.max(1, effort.states - failingSince.states);
    this.#start("rest", effort);
  }

  #start(phase: RestPhase, effort: Effort): void {
    this.phase = phase;
    this.#phaseStart = effort;
    this.#reviews = this.#meters.map(({ learnt }) => ({ paths: learnt, effort }));
  }
}
