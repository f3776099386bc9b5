// A way round a part of a run: from each of its states, a search of a few thousand states for a later one, or for the breach itself.
import type { FailureFilter, StepReplayer, StepSequence } from "./follow.ts";
import type { EnabledStep } from "./offered-step.ts";
import type { StateSpace } from "./terrain.ts";

/** Steps looked at from the beginning of the run, and from each later state. */
const MAX_STEPS_FROM_START = 200_000;
const MAX_STEPS_FROM_LATER_STATE = 20_000;
const STATES_BETWEEN_PAUSES = 32;

export interface ShortcutResult {
  /** A shorter run. */
  readonly run: StepSequence | undefined;
  /** Without one: whether the search from the beginning saw all that is shorter. */
  readonly isShortest: boolean;
}

/** The run by a detour, if there is one that is shorter. Pauses now and then, with the run as it was. */
export function* findShortcut(
  terrain: StateSpace,
  follower: StepReplayer,
  run: StepSequence,
  isWanted: FailureFilter,
): Generator<StepSequence, ShortcutResult> {
  const states: Int32Array[] = [];
  follower.replay(run, (state) => states.push(terrain.cache.wordsOf(state)));
  let isShortest = false;
  for (let from = 0; from < states.length; from++) {
    const search = new ShortcutSearch(terrain, states, from, run.steps.length, isWanted);
    const searching = search.run(from === 0 ? MAX_STEPS_FROM_START : MAX_STEPS_FROM_LATER_STATE);
    let searched = searching.next();
    for (; !searched.done; searched = searching.next()) yield run;
    const detour = searched.value;
    if (from === 0) isShortest = search.isComplete;
    if (detour === undefined) continue;
    const steps = [
      ...run.steps.slice(0, from),
      ...detour.steps,
      ...run.steps.slice(detour.rejoinsAt),
    ];
    const shorter = follower.replay({ initial: run.initial, steps });
    if (shorter !== undefined && shorter.steps.length < run.steps.length)
      return { run: shorter, isShortest: false };
  }
  return { run: undefined, isShortest };
}

/** Steps from one state of a run to a later one, by its place; beyond the end to the breach. */
interface Shortcut {
  readonly steps: readonly EnabledStep[];
  readonly rejoinsAt: number;
}

/** How a state was reached: from which, by which step, after how many. */
interface SearchEntry {
  readonly parent: number;
  readonly step: EnabledStep | undefined;
  readonly depth: number;
}

class ShortcutSearch {
  readonly #terrain: StateSpace;
  readonly #from: number;
  readonly #length: number;
  readonly #isWanted: FailureFilter;
  readonly #places: ReadonlyMap<number, number>;
  readonly #ways: Map<number, SearchEntry>;
  readonly #queue: number[];
  /** How many steps the best detour saves. */
  #gain = 0;
  #steps = 0;
  #best: Shortcut | undefined;
  /** Whether all states were expanded from which something could be gained. */
  isComplete = false;

  constructor(
    terrain: StateSpace,
    states: readonly Int32Array[],
    from: number,
    length: number,
    isWanted: FailureFilter,
  ) {
    this.#terrain = terrain;
    this.#from = from;
    this.#length = length;
    this.#isWanted = isWanted;
    this.#places = new Map(states.map((words, place) => [terrain.cache.intern(words), place]));
    const start = terrain.cache.intern(states[from]);
    this.#ways = new Map([[start, { before: -1, step: undefined, depth: 0 }]]);
    this.#queue = [start];
  }

  /** The best found breadth-first among so many steps. */
  *run(most: number): Generator<undefined, Shortcut | undefined> {
    for (let head = 0; head < this.#queue.length; head++) {
      if (head % STATES_BETWEEN_PAUSES === 0) yield;
      // States that are forgotten would come back with other numbers.
      if (this.#steps >= most || this.#terrain.cache.isFull) return this.#best;
      if (this.#expand(this.#queue[head])) return this.#best;
    }
    this.isComplete = true;
    return this.#best;
  }

  /** Whether the breach was met, which nothing further along can better. */
  #expand(state: number): boolean {
    const terrain = this.#terrain;
    const { cache: known } = terrain;
    const { depth } = this.#ways.get(state)!;
    terrain.failure = undefined;
    if (!known.isExpanded(state)) terrain.expand(state);
    if (terrain.failure !== undefined) return this.#breached(state, depth);
    if (this.#from + depth + 1 + this.#gain >= this.#length) return false;
    const first = known.firstStep(state);
    this.#steps += known.stepCount(state);
    for (let step = first; step < first + known.stepCount(state); step++) {
      const target = terrain.follow(step);
      if (target < 0) return this.#breached(state, depth, known.stepAt(step));
      if (this.#ways.has(target)) continue;
      this.#ways.set(target, { parent: state, step: known.stepAt(step), depth: depth + 1 });
      this.#queue.push(target);
      this.#arrive(target, depth + 1);
    }
    return false;
  }

  #arrive(target: number, depth: number): void {
    const place = this.#places.get(target) ?? 0;
    this.#offer(place - this.#from - depth, () => ({
      steps: this.#stepsTo(target),
      rejoinsAt: place,
    }));
  }

  #breached(state: number, depth: number, step = this.#terrain.failure?.step): boolean {
    const { failure: breach } = this.#terrain;
    if (breach === undefined || !this.#isWanted(breach)) return false;
    const last = step === undefined ? [] : [step];
    return this.#offer(this.#length - this.#from - depth - last.length, () => ({
      steps: [...this.#stepsTo(state), ...last],
      rejoinsAt: this.#length,
    }));
  }

  #offer(gain: number, detour: () => Shortcut): boolean {
    if (gain <= this.#gain) return false;
    this.#gain = gain;
    this.#best = detour();
    return true;
  }

  #stepsTo(state: number): EnabledStep[] {
    const steps: EnabledStep[] = [];
    for (
      let way = this.#ways.get(state)!;
      way.step !== undefined;
      way = this.#ways.get(way.parent)!
    )
      steps.unshift(way.step);
    return steps;
  }
}
