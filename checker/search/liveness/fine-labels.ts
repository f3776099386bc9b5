import type {
  Arguments,
  FairnessConstraint as Declared,
  Model,
} from "../../model/definition/model.ts";
import { getValueKey } from "../../model/semantics/key-of.ts";
import { getParameterSchema } from "../../model/semantics/step-text.ts";
import { ConstraintRegistry } from "./constraints.ts";
import type { FairnessConstraints, FairnessKind } from "./fairness.ts";

/** That actions are fair together: as wholes, or for each choice of these of their parameters, given by their places. */
export interface FairnessAssumption {
  readonly kind: FairnessKind;
  readonly actions: readonly { readonly action: number; readonly by: readonly number[] }[];
  /** The declaration of the spec whose `where` says which steps count. */
  readonly where?: Declared;
}

interface ArgumentLabel {
  readonly action: number;
  /** The arguments as texts. */
  readonly given: readonly string[];
  /** The declarations whose `where` leaves the step out. */
  readonly leftOutBy: readonly Declared[];
}

/** The labels of steps, one for each action with all of its arguments, so that any fairness can be told by them. */
export class ArgumentLabels {
  readonly #model: Model;
  readonly #known = new Map<string, number>();
  readonly #labels: ArgumentLabel[] = [];

  constructor(model: Model) {
    this.#model = model;
  }

  intern(action: number, args: Arguments): number {
    const { parameters } = this.#model.actions[action];
    const given = parameters.map(({ name, source }) =>
      getValueKey(getParameterSchema(source), args[name]),
    );
    const key = [action, ...given].join("|");
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    const leftOutBy = this.#model.fairness.filter(
      ({ actions, where }) =>
        where && actions.some((one) => one.action === action) && !where(action, args),
    );
    this.#known.set(key, this.#labels.length);
    return this.#labels.push({ action, given, leftOutBy }) - 1;
  }

  /** What the spec says is fair. */
  get declared(): readonly FairnessAssumption[] {
    const { actions, fairness } = this.#model;
    return fairness.map((fair) => ({
      kind: fair.kind,
      actions: fair.actions.map(({ action, by }) => ({
        action,
        by: by.map((one) => actions[action].parameters.indexOf(one)),
      })),
      ...(fair.where === undefined ? {} : { where: fair }),
    }));
  }

  fairness(fair: readonly FairnessAssumption[]): FairnessConstraints {
    const constraints = new ConstraintRegistry();
    const constraintsOf = this.#labels.map(({ action, given, leftOutBy }) =>
      fair.flatMap(({ kind, actions, where }, i) => {
        const one = actions.find((other) => other.action === action);
        if (one === undefined || (where && leftOutBy.includes(where))) return [];
        return [constraints.intern(i, kind, one.by.map((place) => given[place]).join("|"))];
      }),
    );
    return constraints.fairness(constraintsOf);
  }
}
