import type {
  Arguments,
  FairnessConstraint as Declared,
  Model,
} from "../../model/definition/model.ts";
import { getParameterSchema } from "../../model/definition/model.ts";
import { getValueKey } from "../../model/state/state-key.ts";
import type { FairnessConstraints, FairnessKind } from "./fairness.ts";

/** Numbers the constraints that steps fall under: one for each declaration of fairness, and choice of what it is for. */
export class ConstraintRegistry {
  readonly kinds: FairnessKind[] = [];
  /** Of each constraint, which declaration it comes from. */
  readonly declarations: number[] = [];
  readonly #known = new Map<string, number>();

  /** `choice` tells apart the values by which the declaration holds. */
  intern(declaration: number, kind: FairnessKind, choice: string): number {
    const key = `${declaration}|${choice}`;
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    this.#known.set(key, this.kinds.length);
    this.declarations.push(declaration);
    return this.kinds.push(kind) - 1;
  }

  fairness(constraintsOf: FairnessConstraints["constraintsOf"]): FairnessConstraints {
    return { kinds: this.kinds, constraintsOf };
  }
}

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
