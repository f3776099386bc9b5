// A list of steps taken again, as far as they are offered.
import { InternedStep } from "../engines/compiled/memo/shared-step.ts";
import type { Model } from "../model/definition/model.ts";
import { formatStep } from "../model/semantics/step-text.ts";
import type { EnabledStep } from "./offered-step.ts";
import type { RunFailure, StateSpace } from "./terrain.ts";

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
