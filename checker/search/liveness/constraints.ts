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
