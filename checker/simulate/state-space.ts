// What lies around a state: the steps from it are found once, and each is held against all that was promised.

import { DEFAULT_TUNING, RECOMPILE_FACTOR } from "../engines/compiled/kernel/tuning.ts";
import { discardArrays } from "../engines/compiled/state/accessors/array-accessors.ts";
import type { Layout } from "../engines/compiled/state/encoding/layout.ts";
import { CURRENT } from "../engines/compiled/state/encoding/words.ts";
import type { Model } from "../model/definition/model.ts";
import { HyperLogLog } from "./hyperloglog.ts";
import { MemoizedProperties, type ViolatedProperty } from "./memoized-properties.ts";
import { StateCache } from "./state-cache.ts";
import type { DifferentialSampler, EnabledStep, SuccessorGenerator } from "./successors.ts";

/** What a run ran into: a broken promise, or a spec that is wrong. */
export interface RunFailure extends Pick<ViolatedProperty, "property"> {
  readonly kind: ViolatedProperty["kind"] | "error";
  /** The step that does it; without one it is the state that was reached last. */
  readonly step?: EnabledStep;
  readonly action?: number;
  /** The words of the state that does it, unless that can be expanded. */
  readonly words?: Int32Array;
  /** The witnesses that this state reaches, by number. */
  readonly reached?: readonly number[];
  /** Of an error, and the action whose recipe ran, or -1. */
  readonly thrown?: unknown;
  readonly throwingAction?: number;
}

/** What a terrain is explored with. */
export interface StateSpaceOptions {
  readonly layout: Layout;
  readonly successors: SuccessorGenerator;
  readonly sampler: DifferentialSampler;
  /** What may be kept of the states that were met. */
  readonly maxBytes: number;
}

/** What came of an action at best that was offered. */
export const ENABLED_ONLY = 1;
const LED_TO_SUCCESSOR = 2;

export class StateSpace {
  readonly cache: StateCache;
  readonly #offers: SuccessorGenerator;
  readonly #questions: MemoizedProperties;
  readonly #sampling: DifferentialSampler;
  readonly #distinct: HyperLogLog;
  readonly #words: number;
  readonly #witnesses: readonly string[];
  /** The witnesses that the instance declares out of its reach. */
  readonly #beyond: readonly number[];
  readonly #isEnvironment: readonly boolean[];
  readonly #withinCut: Float64Array;
  readonly #allowCut: Float64Array;
  /** States of which a witness could not be asked: they are no better when they are met again. */
  readonly #unmarked = new Set<number>();
  /** Of each action, whether it was ever offered, and whether it then ever led on. */
  readonly actionStatus: Uint8Array;
  #expanded = 0;
  #next = DEFAULT_TUNING.compileFrom;
  #isLive = false;
  #isCut = false;
  failure: RunFailure | undefined;

  constructor(
    model: Model,
    { layout, successors: offers, sampler: sampling, maxBytes: bytes }: StateSpaceOptions,
  ) {
    const { outOfReach = [] } = model.instance.options;
    this.cache = new StateCache(layout.words, model.witnesses.length, bytes);
    this.#offers = offers;
    this.#questions = new MemoizedProperties(model, layout);
    this.#sampling = sampling;
    this.#distinct = new HyperLogLog(layout.words);
    this.#words = layout.words;
    this.#witnesses = model.witnesses.map(({ name }) => name);
    this.#beyond = this.#witnesses.flatMap((name, i) => (outOfReach.includes(name) ? [i] : []));
    this.#isEnvironment = model.actions.map(({ environment }) => environment);
    this.#withinCut = new Float64Array(model.within.length);
    this.#allowCut = new Float64Array(model.allow.length);
    this.actionStatus = new Uint8Array(model.actions.length);
  }

  /** About how many different states were reached. */
  get distinct(): number {
    return this.#distinct.estimate;
  }

  /** Steps cut, by bound. */
  get cut(): { readonly within: Float64Array; readonly allow: Float64Array } {
    return { within: this.#withinCut, allow: this.#allowCut };
  }

  /** Goes to an initial state; -1 when there is a breach, -2 when it lies beyond a bound. */
  start(words: Int32Array): number {
    this.failure = undefined;
    return this.#guarded(-1, words, () => {
      this.#questions.beginRun();
      CURRENT.set(words);
      const broken = this.#questions.checkInitial();
      if (broken !== undefined) this.failure = { ...broken, words, reached: this.#reached() };
      const outside = this.failure === undefined ? this.#questions.findStateBound() : -1;
      if (outside < 0) return this.#arrived(this.cache.size, this.cache.internCurrent());
      this.#withinCut[outside]++;
      return -2;
    });
  }

  /** The state to which a step leads; -1 when there is a breach. */
  follow(step: number): number {
    const { size } = this.cache;
    const state = this.cache.target(step);
    if (state < size) {
      if (!this.#unmarked.has(state) && this.#beyondAt(state) === undefined) return state;
      this.cache.load(state);
    }
    return this.#guarded(state, undefined, () => this.#arrived(size, state));
  }

  /** A witness that is reached there and should be out of reach. */
  #beyondAt(state: number): number | undefined {
    for (const i of this.#beyond) if (this.cache.isMarked(state, i)) return i;
    return undefined;
  }

  /** A new state shows which witnesses it reaches. */
  #arrived(size: number, state: number): number {
    if (state >= size || this.#unmarked.has(state)) {
      this.#distinct.add(CURRENT);
      this.#unmarked.add(state);
      for (let i = 0; i < this.#witnesses.length; i++)
        if (this.#questions.isWitness(i)) this.cache.mark(state, i);
      this.#unmarked.delete(state);
    }
    const beyond = this.#beyondAt(state);
    if (beyond !== undefined) {
      const reached = this.#witnesses.flatMap((_, i) => (this.cache.isMarked(state, i) ? [i] : []));
      this.failure ??= {
        kind: "witness",
        property: this.#witnesses[beyond],
        words: this.cache.wordsOf(state),
        reached,
      };
    }
    return this.failure === undefined ? state : -1;
  }

  /** The witnesses that the state at hand reaches; that one of them cannot be asked does not hide what is broken. */
  #reached(): readonly number[] {
    try {
      if (this.#questions.findStateBound() >= 0) return [];
      return this.#witnesses.flatMap((_, i) => (this.#questions.isWitness(i) ? [i] : []));
    } catch {
      discardArrays();
      return [];
    }
  }

  /** Finds the steps that lead on from a state, unless there is a breach. A state has another number afterwards when all was forgotten: the one given. */
  expand(given: number): number {
    const { cache: known } = this;
    known.load(given);
    let state = given;
    if (known.isFull) {
      known.clear();
      this.#unmarked.clear();
      state = known.internCurrent();
      this.#arrived(0, state);
    }
    if (++this.#expanded >= this.#next) {
      this.#next *= RECOMPILE_FACTOR;
      this.#questions.compile();
    }
    known.beginExpansion(state);
    this.#guarded(-1, undefined, () => this.#expand());
    known.endExpansion(state, this.#isCut);
    if (this.failure !== undefined) known.abandonExpansion(state);
    return state;
  }

  #expand(): number {
    this.#isLive = false;
    this.#isCut = false;
    this.#sampling.begin(this.#offers.areAllTraced);
    this.#offers.expand(this.#visit);
    this.#sampling.end();
    if (this.#isLive) return 0;
    this.#offers.restoreState();
    const broken = this.#questions.checkDeadlock();
    if (broken !== undefined) this.failure ??= broken;
    return 0;
  }

  /** An error is a breach, too: of the state of this number or of these words, or, without either, of the one that is expanded. */
  #guarded(state: number, given: Int32Array | undefined, run: () => number): number {
    try {
      this.#offers.lastAction = -1;
      return run();
    } catch (thrown) {
      discardArrays();
      const words = state < 0 ? given : this.cache.wordsOf(state);
      this.failure = {
        kind: "error",
        property: "",
        thrown,
        throwingAction: this.#offers.lastAction,
        ...(words === undefined ? {} : { words }),
      };
      return -1;
    }
  }

  readonly #visit = (action: number, step: EnabledStep): void => {
    this.#sampling.step(action, step);
    if (!this.#isEnvironment[action]) this.#isLive = true;
    if (this.failure !== undefined) return;
    if (this.#leadsOn(action, step)) {
      this.actionStatus[action] = LED_TO_SUCCESSOR;
      this.cache.addStep(action, step);
    } else {
      this.actionStatus[action] ||= ENABLED_ONLY;
    }
  };

  /** A step that a bound cuts, or that changes nothing, is checked as in a search, and leads nowhere. */
  #leadsOn(action: number, step: EnabledStep): boolean {
    const refused = this.#questions.findStepBound(step);
    if (refused >= 0) {
      this.#allowCut[refused]++;
      this.#isCut = true;
      return false;
    }
    const isUnchanged = this.#offers.isUnchanged();
    const broken = this.#questions.checkStep(step, isUnchanged);
    if (broken !== undefined) {
      this.failure = {
        ...broken,
        step,
        action,
        words: CURRENT.slice(0, this.#words),
        reached: this.#reached(),
      };
      return false;
    }
    if (isUnchanged) return false;
    const outside = this.#questions.findStateBound();
    if (outside < 0) return true;
    this.#withinCut[outside]++;
    this.#isCut = true;
    return false;
  }
}
