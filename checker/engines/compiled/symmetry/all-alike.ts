// Whether a spec treats its symmetric ids alike: answers held against those for the same states with the ids in every other order.
import { SpecError } from "../../../../specs/language/spec-error.ts";
import type { Model } from "../../../model/definition/model.ts";
import { saysElse } from "../../../model/symmetry/asymmetric.ts";
import {
  type Asked,
  type AskedOfStep,
  anyStep,
  type Equivariance,
  type Step,
} from "../memo/equivariance.ts";
import { MOST_WORDS, WORDS } from "../state/encoding/words.ts";
import type { Bits } from "../state/tracer.ts";
import { AlikeActions } from "./alike-actions.ts";
import { type Answer, Arrangements, type Question, type Read } from "./arrangements.ts";
import { type Recalled, Recollection } from "./recalled.ts";
import { SwappedSteps } from "./swapped-steps.ts";
import type { Swaps } from "./swaps.ts";
import type { WordsMirror } from "./words-mirror.ts";

const ofOneState =
  (at: number) =>
  ({ word, mask }: Bits): Read => ({ part: 0, word: word - at, mask });
const ofTwoStates = ({ word, mask }: Bits): Read =>
  word < MOST_WORDS ? { part: 1, word, mask } : { part: 0, word: word - MOST_WORDS, mask };

const bitsOf = (masks: Int32Array, at: number): Bits[] =>
  [...masks].flatMap((mask, i) =>
    mask === 0 ? [] : [{ word: at + i, mask, value: WORDS[at + i] & mask }],
  );

const same = <S>(subject: S): S => subject;
const isSame = (one: unknown, other: unknown): boolean => one === other;

/** What is said of a state with ids swapped; that it cannot be said there is another answer. */
const answer = <T>(ask: () => Recalled<T>, expected: T): Answer => {
  try {
    const { said, reads } = ask();
    return { isAlike: said === expected, reads };
  } catch (error) {
    if (error instanceof SpecError) throw error;
    return { isAlike: false, reads: [] };
  }
};

export class AllAlike implements Equivariance {
  readonly #spec: string;
  readonly #swaps: Swaps;
  readonly #steps: SwappedSteps;
  readonly #actions: AlikeActions;
  readonly #mirrors: readonly WordsMirror[];
  /** What was not held against every order of the ids, since there are too many. */
  readonly sampled = new Set<string>();

  constructor(model: Model, swaps: Swaps, mirrors: readonly WordsMirror[]) {
    this.#spec = model.spec.name;
    this.#swaps = swaps;
    this.#mirrors = mirrors;
    this.#steps = new SwappedSteps(model);
    this.#actions = new AlikeActions(model, swaps, this.#steps);
  }

  #hold<S>(name: string, question: Question<S>): readonly Bits[] {
    return this.#dependences(name, new Arrangements(this.#swaps, question));
  }

  #dependences<S>(name: string, arrangements: Arrangements<S>): readonly Bits[] {
    const reads = arrangements.dependences();
    if (!arrangements.isExact) this.sampled.add(name.replace(`${this.#spec}: `, ""));
    return reads;
  }

  ofState(name: string, ask: () => Asked): () => Asked {
    const known = new Recollection<boolean>(name, ofOneState(0));
    return () => {
      const { said: result } = known.of(ask);
      const reads = this.#hold(name, {
        at: [0],
        subject: undefined,
        swapped: same,
        isSame,
        ask: () => answer(() => known.of(ask), result),
        asymmetric: (ids) => saysElse(name, ids),
      });
      return { result, reads };
    };
  }

  ofStep(name: string, ask: (step: Step) => AskedOfStep): (step: Step) => AskedOfStep {
    const common = new Recollection<boolean>(name, ofTwoStates);
    const bySteps = new Map<Step, Recollection<boolean>>();
    let isStepAsked = false;
    const said = (step: Step): Recalled<boolean> => {
      let known = common;
      if (isStepAsked) {
        known = bySteps.get(step) ?? new Recollection(name, ofTwoStates);
        bySteps.set(step, known);
      }
      return known.of(() => {
        const asked = ask(step);
        isStepAsked ||= asked.isStepAsked;
        return asked;
      });
    };
    /** Undefined when it turns out that it matters which step that is: all must then be asked again. */
    const held = (step: Step): Asked | undefined => {
      const wasAsked = isStepAsked;
      const { said: result } = said(step);
      const reads = this.#hold<Step>(name, {
        at: [MOST_WORDS, 0],
        subject: step,
        swapped: wasAsked ? (of, swap) => this.#steps.swapped(of, swap) : same,
        isSame,
        ask: (of) => {
          if (of === anyStep) return { isAlike: said(of).said === result, reads: said(of).reads };
          const found = answer(() => said(of), result);
          return isStepAsked === wasAsked ? found : { isAlike: true, reads: [] };
        },
        asymmetric: (ids) => saysElse(name, ids),
      });
      return isStepAsked === wasAsked ? { result, reads } : undefined;
    };
    return (given) => {
      const step = given === anyStep ? given : this.#steps.of(given);
      return { ...(held(step) ?? held(step)!), isStepAsked };
    };
  }

  ofMapping(
    name: string,
    at: number,
    ask: () => Asked<number>,
    tell: (asked: Asked<number>) => void,
  ): () => Asked<number> {
    const known = new Recollection<number>(name, ofOneState(at));
    const title = `${this.#spec}: the mapping of ${name}`;
    const mirror = this.#mirrors.find((one) => one.name === name)!;
    return () => {
      const { said: result } = known.of(ask);
      const question: Question<number> = {
        at: [at],
        subject: result,
        swapped: (image, { permutation }) => mirror.exchanged(image, permutation),
        isSame,
        ask: (image) => answer(() => known.of(ask), image),
        asymmetric: (ids) => saysElse(title, ids),
      };
      const arrangements = new Arrangements(this.#swaps, question);
      const reads = this.#dependences(name, arrangements);
      arrangements.each(([mask], image) => tell({ result: image, reads: bitsOf(mask, at) }));
      mirror.hold(result);
      return { result, reads };
    };
  }

  readonly ofAction: Equivariance["ofAction"] = (root, recipes) => {
    const { leaf, question, name } = this.#actions.about(root, recipes);
    return { leaf, reads: this.#hold(name, question) };
  };
}
