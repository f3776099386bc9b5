// Properties asked of plain values and of words alike: one that hangs on which object stands for a value would tell them apart.

import { tryPredicate } from "../../../model/call-spec.ts";
import type { Model, Refinement } from "../../../model/definition/model.ts";
import {
  listRefinements,
  listStatePredicates,
  listStepPredicates,
} from "../../../model/definition/model.ts";
import { buildVariables } from "../../../model/schema/variables.ts";
import { createNondeterministicPropertyError } from "../../../model/semantics/determinism.ts";
import { formatStep } from "../../../model/semantics/step.ts";
import type { PlainState } from "../../../model/state/plain-state.ts";
import type { EnabledStep } from "../../../model/symmetry/symmetry-check.ts";
import { getAccessors } from "../state/accessors/accessors.ts";
import { encode } from "../state/encoding/encode.ts";
import { buildLayout, type Layout } from "../state/encoding/layout.ts";
import { BEFORE, beforeStore, CURRENT, currentStore } from "../state/encoding/words.ts";

/** A step with the plain state after it, and its words. */
export interface ComparedStep extends EnabledStep {
  readonly words: Int32Array;
}

/** All steps are asked about until so many were, and then those of one state in so many. */
const FULLY_CHECKED_STEPS = 2_000;
const SAMPLE_INTERVAL = 8;

/** What a state stands for in the spec that is refined, in words. */
const createMappingKey = ({ of, mapping }: Refinement): ((seen: unknown) => string) => {
  const { root, words } = buildLayout(buildVariables(of.spec));
  const image = new Int32Array(words);
  return (seen) => {
    encode(root, mapping(seen), image, words, "init");
    return image.join();
  };
};

export class PropertyCheck {
  readonly #model: Model;
  readonly #ofStates: ReturnType<typeof listStatePredicates>;
  readonly #ofSteps: ReturnType<typeof listStepPredicates>;
  readonly #mappings: readonly { readonly name: string; readonly of: (seen: unknown) => string }[];
  readonly #view: unknown;
  readonly #viewBefore: unknown;
  #asked = 0;
  #askedSteps = 0;

  constructor(model: Model, layout: Layout) {
    this.#model = model;
    this.#ofStates = listStatePredicates(model);
    this.#ofSteps = listStepPredicates(model);
    this.#mappings = listRefinements(model).map((refinement) => ({
      name: refinement.name,
      of: createMappingKey(refinement),
    }));
    this.#view = getAccessors(layout.root, currentStore).view;
    this.#viewBefore = getAccessors(layout.root, beforeStore).view;
  }

  /** Throws a SpecError that names the property. The words at hand are as they were, afterwards. */
  check(state: PlainState, words: Int32Array, steps: readonly ComparedStep[]): void {
    if (this.#askedSteps > FULLY_CHECKED_STEPS && this.#asked++ % SAMPLE_INTERVAL !== 0) return;
    this.#askedSteps += steps.length;
    const [now, former] = [CURRENT.slice(0, words.length), BEFORE.slice(0, words.length)];
    try {
      CURRENT.set(words);
      this.#checkState(state);
      BEFORE.set(words);
      for (const step of steps) {
        CURRENT.set(step.words);
        this.#checkStep(state, step);
      }
    } finally {
      CURRENT.set(now);
      BEFORE.set(former);
    }
  }

  #checkState(state: PlainState): void {
    for (const { name, holds } of this.#ofStates) this.#compare(name, holds, state);
    for (const { name, of } of this.#mappings) this.#compare(`the mapping of ${name}`, of, state);
    for (const { name, of } of this.#model.liveness) {
      this.#compare(name, (seen) => of(seen).raised, state);
      this.#compare(name, (seen) => of(seen).met, state);
    }
  }

  #compare(name: string, holds: (seen: unknown) => unknown, state: PlainState): void {
    if (tryPredicate(() => holds(state)) !== tryPredicate(() => holds(this.#view)))
      throw createNondeterministicPropertyError(this.#model, name, "of a state");
  }

  #checkStep(state: PlainState, { action, args, after }: EnabledStep): void {
    const step = { name: this.#model.actions[action].name, args };
    for (const { name, holds } of this.#ofSteps) {
      const plain = tryPredicate(() => holds(state, after, step));
      if (plain === tryPredicate(() => holds(this.#viewBefore, this.#view, step))) continue;
      throw createNondeterministicPropertyError(
        this.#model,
        name,
        `of the step ${formatStep(this.#model, this.#model.actions[action], args)}`,
      );
    }
  }
}
