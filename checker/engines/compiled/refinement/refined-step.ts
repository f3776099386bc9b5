import type { Model, Refinement, StepProperty } from "../../../model/definition/model.ts";
import { RefinementCheck } from "../../../model/semantics/refinement-check.ts";
import { buildState } from "../../../model/state/build-state.ts";
import type { Kernel } from "../kernel/kernel.ts";
import type { Equivariance, TracedResult } from "../memo/equivariance.ts";
import type { MemoizedPredicate } from "../memo/memoized-predicates.ts";
import { MAX_WORDS } from "../state/encoding/words.ts";
import { runTraced } from "../state/tracer.ts";
import { AbstractSpec } from "./abstract-spec.ts";
import { ImageCache } from "./image-cache.ts";

// Refinements as properties of steps: a step must lead from what one state stands for to what the next does, or change nothing there.

/** The model as it is searched. One that does not start as it should is searched without symmetry, and not beyond its initial states. */
export const convertRefinementsToSteps = (model: Model): Model => {
  const { refinements, symmetric, steps } = model;
  if (refinements.length === 0) return model;
  return {
    ...model,
    refinements: [],
    steps: [...steps, ...refinements.map((refinement) => new RefinedStep(refinement))],
    symmetric: symmetric.length > 0 && hasValidInitialImages(model) ? symmetric : [],
  };
};

const hasValidInitialImages = (model: Model): boolean =>
  model.refinements.every((refinement) => {
    const check = new RefinementCheck(model, refinement);
    return model.initials.every((initial) =>
      check.allowsInitialState(buildState(model.variables, initial, `${model.spec.name}: init`)),
    );
  });

export class RefinedStep implements StepProperty {
  readonly name: string;
  readonly refines: Refinement;
  readonly abstraction: AbstractSpec;
  readonly #known = new ImageCache();

  constructor(refinement: Refinement) {
    this.name = refinement.name;
    this.refines = refinement;
    this.abstraction = new AbstractSpec(refinement);
  }

  /** Of the refinements among properties of steps. */
  static among(steps: readonly StepProperty[]): readonly RefinedStep[] {
    return steps.filter((step) => step instanceof RefinedStep);
  }

  get bytes(): number {
    return this.abstraction.bytes + this.#known.bytes;
  }
  /** With what the next growth would bring. */
  get bytesAfterGrowth(): number {
    return this.abstraction.bytesAfterGrowth + this.#known.bytesAfterGrowth;
  }

  /** Whether the state at hand, which is seen through the view, stands for one that the other spec starts from. */
  starts(view: unknown): boolean {
    return this.abstraction.initial.has(this.abstraction.imageOf(view));
  }

  readonly holds: StepProperty["holds"] = (before, after) =>
    this.abstraction.allows(this.abstraction.imageOf(before), this.abstraction.imageOf(after));

  /** The same of the words at hand, whose mapping is run once for each value of the bits that it reads, over views that trace it. */
  memoize(
    before: unknown,
    after: unknown,
    learnt: () => void = () => {},
    equivariance?: Equivariance,
  ): MemoizedPredicate<StepProperty["holds"]> {
    const ofBoth = new Map<number, number>();
    const readMore = () => {
      for (const [word, mask] of this.#known.reads)
        ofBoth.set(word, mask).set(word + MAX_WORDS, mask);
      learnt();
    };
    const askerAt = (at: number, view: unknown) => {
      const ask = () => runTraced(undefined, () => this.abstraction.imageOf(view));
      const keep = ({ result, reads }: TracedResult<number>) => {
        if (this.#known.find(at) < 0 && this.#known.add(at, reads, result)) readMore();
      };
      return equivariance?.ofMapping(this.name, at, ask, keep) ?? ask;
    };
    const askers = new Map([
      [MAX_WORDS, askerAt(MAX_WORDS, before)],
      [0, askerAt(0, after)],
    ]);
    const imageAt = (at: number): number => {
      const known = this.#known.find(at);
      if (known >= 0) return known;
      const { result, reads } = askers.get(at)!();
      if (this.#known.add(at, reads, result)) readMore();
      return result;
    };
    const { reads } = this.#known;
    const holds = () => {
      if (this.#known.isAllowed()) return true;
      const isAllowed = this.abstraction.allows(imageAt(MAX_WORDS), imageAt(0));
      if (isAllowed) this.#known.allow();
      return isAllowed;
    };
    return {
      holds,
      query: { holds, reads: ofBoth },
      // A step is known to change nothing that the mapping reads only where it is known what that is: of this state, too.
      holdsOnStutter: () => imageAt(0) >= 0,
      reads,
      compile: () => {},
    };
  }
}

/** The refinements that map all stored states to one. Most often the first few states tell. */
export const findConstantMappings = (
  refined: readonly RefinedStep[],
  kernel: Kernel,
  view: unknown,
): readonly string[] =>
  refined.filter((step) => isConstant(step, kernel, view)).map(({ name }) => name);

const isConstant = ({ abstraction }: RefinedStep, kernel: Kernel, view: unknown): boolean => {
  const imageOf = (state: number) => {
    kernel.load(state);
    return abstraction.imageOf(view);
  };
  const first = imageOf(0);
  for (let state = 1; state < kernel.count; state++) if (imageOf(state) !== first) return false;
  return true;
};
