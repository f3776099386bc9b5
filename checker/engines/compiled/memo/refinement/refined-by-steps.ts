// Refinements as properties of steps: a step must lead from what one state stands for to what the next does, or change nothing there.
import type { Model, Refinement, StepProperty } from "../../../../model/definition/model.ts";
import { buildState } from "../../../../model/semantics/build.ts";
import { RefinementCheck } from "../../../../model/semantics/refinement-check.ts";
import { MOST_WORDS } from "../../state/encoding/words.ts";
import { traced } from "../../state/tracer.ts";
import type { Asked, Equivariance } from "../equivariance.ts";
import type { Remembered } from "../traced-predicate.ts";
import { Abstraction } from "./abstraction.ts";
import { KnownImages } from "./known-images.ts";

/** The model as it is searched. One that does not start as it should is searched without symmetry, and not beyond its initial states. */
export const refinedBySteps = (model: Model): Model => {
  const { refinements, symmetric, steps } = model;
  if (refinements.length === 0) return model;
  return {
    ...model,
    refinements: [],
    steps: [...steps, ...refinements.map((refinement) => new RefinedStep(refinement))],
    symmetric: symmetric.length > 0 && startsAsRefined(model) ? symmetric : [],
  };
};

const startsAsRefined = (model: Model): boolean =>
  model.refinements.every((refinement) => {
    const check = new RefinementCheck(model, refinement);
    return model.initials.every((initial) =>
      check.allowsInitialState(buildState(model.variables, initial, `${model.spec.name}: init`)),
    );
  });

export class RefinedStep implements StepProperty {
  readonly name: string;
  readonly refines: Refinement;
  readonly abstraction: Abstraction;
  readonly #known = new KnownImages();

  constructor(refinement: Refinement) {
    this.name = refinement.name;
    this.refines = refinement;
    this.abstraction = new Abstraction(refinement);
  }

  /** Of the refinements among properties of steps. */
  static among(steps: readonly StepProperty[]): readonly RefinedStep[] {
    return steps.filter((step) => step instanceof RefinedStep);
  }

  get bytes(): number {
    return this.abstraction.bytes + this.#known.bytes;
  }
  /** With what the next growth would bring. */
  get bytesGrown(): number {
    return this.abstraction.bytesGrown + this.#known.bytesGrown;
  }

  /** Whether the state at hand, which is seen through the view, stands for one that the other spec starts from. */
  starts(view: unknown): boolean {
    return this.abstraction.initial.has(this.abstraction.imageOf(view));
  }

  readonly holds: StepProperty["holds"] = (before, after) =>
    this.abstraction.allows(this.abstraction.imageOf(before), this.abstraction.imageOf(after));

  /** The same of the words at hand, whose mapping is run once for each value of the bits that it reads, over views that trace it. */
  remembered(
    before: unknown,
    after: unknown,
    learnt: () => void = () => {},
    equivariance?: Equivariance,
  ): Remembered<StepProperty["holds"]> {
    const ofBoth = new Map<number, number>();
    const readMore = () => {
      for (const [word, mask] of this.#known.reads)
        ofBoth.set(word, mask).set(word + MOST_WORDS, mask);
      learnt();
    };
    const askerAt = (at: number, view: unknown) => {
      const ask = () => traced(undefined, () => this.abstraction.imageOf(view));
      const keep = ({ result, reads }: Asked<number>) => {
        if (this.#known.find(at) < 0 && this.#known.keep(at, reads, result)) readMore();
      };
      return equivariance?.ofMapping(this.name, at, ask, keep) ?? ask;
    };
    const askers = new Map([
      [MOST_WORDS, askerAt(MOST_WORDS, before)],
      [0, askerAt(0, after)],
    ]);
    const imageAt = (at: number): number => {
      const known = this.#known.find(at);
      if (known >= 0) return known;
      const { result, reads } = askers.get(at)!();
      if (this.#known.keep(at, reads, result)) readMore();
      return result;
    };
    const { reads } = this.#known;
    const holds = () => {
      if (this.#known.isAllowed()) return true;
      const isAllowed = this.abstraction.allows(imageAt(MOST_WORDS), imageAt(0));
      if (isAllowed) this.#known.allow();
      return isAllowed;
    };
    return {
      holds,
      question: { holds, reads: ofBoth },
      // A step is known to change nothing that the mapping reads only where it is known what that is: of this state, too.
      holdsStill: () => imageAt(0) >= 0,
      reads,
      code: () => {},
    };
  }
}
