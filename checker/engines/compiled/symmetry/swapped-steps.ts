import type { Arguments, Model, ModelAction } from "../../../model/definition/model.ts";
import { getParameterSchema } from "../../../model/semantics/step-text.ts";
import { getPermutedValueKey } from "../../../model/symmetry/exchanged-text.ts";
import { IDENTITY_PERMUTATION } from "../../../model/symmetry/permutation.ts";
import { permuteArguments } from "../../../model/symmetry/permuted-arguments.ts";
import type { StepLabel } from "../memo/equivariance.ts";
import { InternedStep } from "../memo/shared-step.ts";
import type { Swap } from "./swaps.ts";

/** Steps with ids swapped in their arguments: one object for each, so that they can be compared. */
export class SwappedSteps {
  readonly #actions: ReadonlyMap<string, ModelAction>;
  readonly #byText = new Map<string, StepLabel>();
  readonly #known = new WeakMap<StepLabel, StepLabel>();
  readonly #swapped = new WeakMap<StepLabel, Map<Swap, StepLabel>>();

  constructor({ actions }: Model) {
    this.#actions = new Map(actions.map((action) => [action.name, action]));
  }

  /** The one object for this step. */
  intern(step: StepLabel): StepLabel {
    const known = this.#known.get(step);
    if (known) return known;
    const text = this.#text(step);
    const first = this.#byText.get(text) ?? step;
    this.#byText.set(text, first);
    this.#known.set(step, first);
    return first;
  }

  #text({ name, args }: StepLabel): string {
    const { parameters } = this.#actions.get(name)!;
    const given = args as Arguments;
    return [
      name,
      ...parameters.map(({ name, source }) =>
        getPermutedValueKey(getParameterSchema(source), given[name], IDENTITY_PERMUTATION),
      ),
    ].join("|");
  }

  swap(step: StepLabel, swap: Swap): StepLabel {
    const known = this.#swapped.get(step) ?? new Map<Swap, StepLabel>();
    this.#swapped.set(step, known);
    const before = known.get(swap);
    if (before) return before;
    const args = permuteArguments(
      this.#actions.get(step.name)!,
      step.args as Arguments,
      swap.permutation,
    );
    const image = this.intern(new InternedStep(step.name, args));
    known.set(swap, image);
    return image;
  }
}
