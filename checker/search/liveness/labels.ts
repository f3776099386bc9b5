import type { Arguments, Model } from "../../model/definition/model.ts";
import { getValueKey } from "../../model/semantics/key-of.ts";
import { getParameterSchema } from "../../model/semantics/step-text.ts";
import { ConstraintRegistry } from "./constraints.ts";
import type { FairnessConstraints } from "./fairness.ts";

/** The labels of steps: two of one action share a label when the same constraints are about them. */
export class StepLabels {
  readonly #model: Model;
  /** By action: which declarations are about it, and for each choice of which parameters. */
  readonly #declared: readonly (readonly {
    readonly index: number;
    readonly by: Model["fairness"][number]["actions"][number]["by"];
  }[])[];
  readonly #constraints = new ConstraintRegistry();
  readonly #known = new Map<string, number>();
  /** By label. */
  readonly #constraintsOf: (readonly number[])[] = [];

  constructor(model: Model) {
    this.#model = model;
    this.#declared = model.actions.map((action) =>
      model.fairness.flatMap(({ actions }, index) =>
        actions.filter((one) => one.action === action.index).map(({ by }) => ({ index, by })),
      ),
    );
  }

  intern(action: number, args: Arguments): number {
    const constraints: number[] = [];
    for (const { index, by } of this.#declared[action]) {
      const { kind, where } = this.#model.fairness[index];
      if (where && !where(action, args)) continue;
      const choice = by
        .map(({ name, source }) => getValueKey(getParameterSchema(source), args[name]))
        .join("|");
      constraints.push(this.#constraints.intern(index, kind, choice));
    }
    const key = `${action}|${constraints.join()}`;
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    this.#known.set(key, this.#constraintsOf.length);
    return this.#constraintsOf.push(constraints) - 1;
  }

  /** What the spec says is fair. */
  fairness(): FairnessConstraints {
    return this.#constraints.fairness(this.#constraintsOf);
  }

  /** The declaration of fairness that a constraint comes from. */
  declarationOf(constraint: number): Model["fairness"][number] {
    return this.#model.fairness[this.#constraints.declarations[constraint]];
  }
}
