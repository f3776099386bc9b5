// Whether a spec treats its symmetric ids alike: answers held against those for the same states with the ids in every other order.
import { SpecError } from "../../../../specs/language/spec-error.ts";
import type { Model } from "../../../model/definition/model.ts";
import { createAsymmetricResultError } from "../../../model/symmetry/symmetry-check.ts";
import {
  type Equivariance,
  STUTTER_STEP,
  type StepLabel,
  type TracedResult,
  type TracedStepResult,
} from "../memo/equivariance.ts";
import { BOTH_STATES, MAX_WORDS } from "../state/encoding/words.ts";
import type { BitAccess } from "../state/tracer.ts";
import { ActionEquivariance } from "./action-equivariance.ts";
import { AnswerCache, type CachedAnswer } from "./answer-cache.ts";
import {
  ArrangementSearch,
  type StateRead,
  type SymmetryAnswer,
  type SymmetryQuery,
} from "./arrangements.ts";
import type { PackedRefinementSymmetry } from "./refinement-symmetry.ts";
import type { Swaps } from "./swaps.ts";
import { SwappedSteps } from "./swaps.ts";

const createReadMapper =
  (at: number) =>
  ({ word, mask }: BitAccess): StateRead => ({ part: 0, word: word - at, mask });
const toStepRead = ({ word, mask }: BitAccess): StateRead =>
  word < MAX_WORDS ? { part: 1, word, mask } : { part: 0, word: word - MAX_WORDS, mask };

const readMaskedBits = (masks: Int32Array, at: number): BitAccess[] =>
  [...masks].flatMap((mask, i) =>
    mask === 0 ? [] : [{ word: at + i, mask, value: BOTH_STATES[at + i] & mask }],
  );

const identity = <S>(subject: S): S => subject;
const isSame = (one: unknown, other: unknown): boolean => one === other;

/** What is said of a state with ids swapped; that it cannot be said there is another answer. */
const compareAnswer = <T>(ask: () => CachedAnswer<T>, expected: T): SymmetryAnswer => {
  try {
    const { value: said, reads } = ask();
    return { matches: said === expected, reads };
  } catch (error) {
    if (error instanceof SpecError) throw error;
    return { matches: false, reads: [] };
  }
};

export class EquivarianceCheck implements Equivariance {
  readonly #spec: string;
  readonly #swaps: Swaps;
  readonly #steps: SwappedSteps;
  readonly #actions: ActionEquivariance;
  readonly #mirrors: readonly PackedRefinementSymmetry[];
  /** What was not held against every order of the ids, since there are too many. */
  readonly sampled = new Set<string>();

  constructor(model: Model, swaps: Swaps, mirrors: readonly PackedRefinementSymmetry[]) {
    this.#spec = model.spec.name;
    this.#swaps = swaps;
    this.#mirrors = mirrors;
    this.#steps = new SwappedSteps(model);
    this.#actions = new ActionEquivariance(model, swaps, this.#steps);
  }

  #hold<S>(name: string, question: SymmetryQuery<S>): readonly BitAccess[] {
    return this.#dependences(name, new ArrangementSearch(this.#swaps, question));
  }

  #dependences<S>(name: string, arrangements: ArrangementSearch<S>): readonly BitAccess[] {
    const reads = arrangements.findDependencies();
    if (!arrangements.isExact) this.sampled.add(name.replace(`${this.#spec}: `, ""));
    return reads;
  }

  ofState(name: string, ask: () => TracedResult): () => TracedResult {
    const known = new AnswerCache<boolean>(name, createReadMapper(0));
    return () => {
      const { value: result } = known.get(ask);
      const reads = this.#hold(name, {
        at: [0],
        subject: undefined,
        swapSubject: identity,
        isSame,
        evaluate: () => compareAnswer(() => known.get(ask), result),
        createError: (ids) => createAsymmetricResultError(name, ids),
      });
      return { result, reads };
    };
  }

  ofStep(
    name: string,
    ask: (step: StepLabel) => TracedStepResult,
  ): (step: StepLabel) => TracedStepResult {
    const common = new AnswerCache<boolean>(name, toStepRead);
    const bySteps = new Map<StepLabel, AnswerCache<boolean>>();
    let isStepAsked = false;
    const said = (step: StepLabel): CachedAnswer<boolean> => {
      let known = common;
      if (isStepAsked) {
        known = bySteps.get(step) ?? new AnswerCache(name, toStepRead);
        bySteps.set(step, known);
      }
      return known.get(() => {
        const asked = ask(step);
        isStepAsked ||= asked.readsStep;
        return asked;
      });
    };
    /** Undefined when it turns out that it matters which step that is: all must then be asked again. */
    const held = (step: StepLabel): TracedResult | undefined => {
      const wasAsked = isStepAsked;
      const { value: result } = said(step);
      const reads = this.#hold<StepLabel>(name, {
        at: [MAX_WORDS, 0],
        subject: step,
        swapSubject: wasAsked ? (of, swap) => this.#steps.swap(of, swap) : identity,
        isSame,
        evaluate: (of) => {
          if (of === STUTTER_STEP)
            return { matches: said(of).value === result, reads: said(of).reads };
          const found = compareAnswer(() => said(of), result);
          return isStepAsked === wasAsked ? found : { matches: true, reads: [] };
        },
        createError: (ids) => createAsymmetricResultError(name, ids),
      });
      return isStepAsked === wasAsked ? { result, reads } : undefined;
    };
    return (given) => {
      const step = given === STUTTER_STEP ? given : this.#steps.intern(given);
      return { ...(held(step) ?? held(step)!), readsStep: isStepAsked };
    };
  }

  ofMapping(
    name: string,
    at: number,
    ask: () => TracedResult<number>,
    tell: (asked: TracedResult<number>) => void,
  ): () => TracedResult<number> {
    const known = new AnswerCache<number>(name, createReadMapper(at));
    const title = `${this.#spec}: the mapping of ${name}`;
    const mirror = this.#mirrors.find((one) => one.name === name)!;
    return () => {
      const { value: result } = known.get(ask);
      const question: SymmetryQuery<number> = {
        at: [at],
        subject: result,
        swapSubject: (image, { permutation }) => mirror.permute(image, permutation),
        isSame,
        evaluate: (image) => compareAnswer(() => known.get(ask), image),
        createError: (ids) => createAsymmetricResultError(title, ids),
      };
      const arrangements = new ArrangementSearch(this.#swaps, question);
      const reads = this.#dependences(name, arrangements);
      arrangements.each(([mask], image) =>
        tell({ result: image, reads: readMaskedBits(mask, at) }),
      );
      mirror.checkOrbit(result);
      return { result, reads };
    };
  }

  readonly ofAction: Equivariance["ofAction"] = (root, recipes) => {
    const { leaf, question, name } = this.#actions.buildQuery(root, recipes);
    return { leaf, reads: this.#hold(name, question) };
  };
}
