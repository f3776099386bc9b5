// A run made short: steps are left out as long as it still runs into the same breach.
import { InternedStep } from "../engines/compiled/memo/action-instances.ts";
import type { Model } from "../model/definition/model.ts";
import { formatStep } from "../model/semantics/step.ts";
import type { RunFailure, StateSpace } from "./state-space.ts";
import type { EnabledStep } from "./successors.ts";

// A list of steps taken again, as far as they are offered.

/** A run from an initial state, by its place among all, into a breach; of a breach by a step the last one is that step. */
export interface StepSequence {
  readonly initial: number;
  readonly steps: readonly EnabledStep[];
}

/** Tells steps apart: those whose recipes are remembered by identity, the others by how they read. */
export const createStepComparer = (
  model: Model,
): ((one: EnabledStep, other: EnabledStep) => boolean) => {
  const actions = new Map(model.actions.map((action) => [action.name, action]));
  const texts = new WeakMap<EnabledStep, string>();
  const textOf = (step: EnabledStep): string => {
    const known = texts.get(step) ?? formatStep(model, actions.get(step.name)!, step.args);
    texts.set(step, known);
    return known;
  };
  return (one, other) => {
    if (one === other) return true;
    const areShared = one instanceof InternedStep && other instanceof InternedStep;
    return !areShared && one.name === other.name && textOf(one) === textOf(other);
  };
};

/** Whether this is the breach that is looked for. */
export type FailureFilter = (breach: RunFailure) => boolean;

export class StepReplayer {
  readonly #terrain: StateSpace;
  readonly #initials: readonly Int32Array[];
  readonly #isSame: ReturnType<typeof createStepComparer>;
  readonly #isWanted: FailureFilter;

  constructor(
    model: Model,
    terrain: StateSpace,
    initials: readonly Int32Array[],
    isWanted: FailureFilter,
  ) {
    this.#terrain = terrain;
    this.#initials = initials;
    this.#isSame = createStepComparer(model);
    this.#isWanted = isWanted;
  }

  /** Takes those of the steps that are offered, one after the other, and leaves out the others: the run into the breach, if it comes to that. */
  replay(
    { initial, steps }: StepSequence,
    onState?: (state: number) => void,
  ): StepSequence | undefined {
    const taken: EnabledStep[] = [];
    let state = this.#terrain.start(this.#initials[initial]);
    for (let next = 0; ; ) {
      if (state >= 0 && !this.#terrain.cache.isExpanded(state)) state = this.#terrain.expand(state);
      const { failure: breach } = this.#terrain;
      if (state >= 0) onState?.(state);
      if (breach !== undefined)
        return this.#isWanted(breach)
          ? { initial, steps: breach.step ? [...taken, breach.step] : taken }
          : undefined;
      let step = -1;
      while (step < 0 && next < steps.length) step = this.#offered(state, steps[next++]);
      if (step < 0) return undefined;
      taken.push(this.#terrain.cache.stepAt(step));
      state = this.#terrain.follow(step);
    }
  }

  /** The words of the states on a run, and the breach at its end. */
  listStates(run: StepSequence): {
    readonly states: readonly Int32Array[];
    readonly breach: RunFailure | undefined;
  } {
    const states: Int32Array[] = [];
    this.replay(run, (state) => states.push(this.#terrain.cache.wordsOf(state)));
    const { failure: breach } = this.#terrain;
    return { states: breach?.words ? [...states, breach.words] : states, breach };
  }

  #offered(state: number, wanted: EnabledStep): number {
    if (state < 0) return -1;
    const { cache: known } = this.#terrain;
    const end = known.firstStep(state) + known.stepCount(state);
    for (let step = known.firstStep(state); step < end; step++)
      if (this.#isSame(known.stepAt(step), wanted)) return step;
    return -1;
  }
}

// A way round a part of a run: from each of its states, a search of a few thousand states for a later one, or for the breach itself.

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

/** Pairs are tried up to this length: they are many. */
const MAX_LENGTH_FOR_PAIRS = 64;

export interface ShrunkRun extends StepSequence {
  /** Whether it is known that no run is shorter. */
  readonly isShortest: boolean;
  /** Whether it could not be made as short as this way makes it. */
  readonly isUnfinished?: true;
}

/**
 * Undefined when the run does not run into the breach again: then it was no matter of the spec alone. Pauses now and then, with
 * the shortest run so far.
 */
export function* shrinkRun(
  model: Model,
  terrain: StateSpace,
  initials: readonly Int32Array[],
  run: StepSequence,
  isWanted: FailureFilter,
): Generator<StepSequence, ShrunkRun | undefined> {
  const follower = new StepReplayer(model, terrain, initials, isWanted);
  const shorter = (steps: readonly EnabledStep[], than: StepSequence): StepSequence | undefined => {
    const found = follower.replay({ initial: run.initial, steps });
    return found !== undefined && found.steps.length < than.steps.length ? found : undefined;
  };
  const again = follower.replay(run);
  if (again === undefined) return undefined;
  let best = again;
  for (;;) {
    best = yield* removePairs(yield* removeChunks(best, shorter), shorter);
    const found: ShortcutResult = yield* findShortcut(terrain, follower, best, isWanted);
    if (found.run === undefined)
      return { ...best, isShortest: found.isShortest && initials.length === 1 };
    best = found.run;
  }
}

type TryShorter = (steps: readonly EnabledStep[], than: StepSequence) => StepSequence | undefined;

/** Leaves out half of the steps, then quarters, at last single ones, until none of them can be left out. */
function* removeChunks(
  run: StepSequence,
  shorter: TryShorter,
): Generator<StepSequence, StepSequence> {
  let best = run;
  for (
    let size = Math.ceil(best.steps.length / 2);
    size >= 1;
    size = size === 1 ? 0 : Math.ceil(size / 2)
  ) {
    for (let at = best.steps.length - size; at > -size; at -= size) {
      const start = Math.max(at, 0);
      const found = shorter([...best.steps.slice(0, start), ...best.steps.slice(at + size)], best);
      yield found ?? best;
      if (found === undefined) continue;
      best = found;
      // A single step that could not be left out before may be so now.
      at = size === 1 ? best.steps.length : Math.min(at, best.steps.length);
    }
  }
  return best;
}

/** Leaves out two steps at once, neither of which can be left out alone: a question and its answer. */
function* removePairs(
  run: StepSequence,
  shorter: TryShorter,
): Generator<StepSequence, StepSequence> {
  if (run.steps.length > MAX_LENGTH_FOR_PAIRS) return run;
  for (let one = 0; one < run.steps.length; one++) {
    for (let other = one + 1; other < run.steps.length; other++) {
      const found = shorter(
        run.steps.filter((_, i) => i !== one && i !== other),
        run,
      );
      yield found ?? run;
      if (found !== undefined)
        return yield* removePairs(yield* removeChunks(found, shorter), shorter);
    }
  }
  return run;
}
