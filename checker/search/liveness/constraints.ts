import type { Fairness, Kind } from "./fairness.ts";

/** Numbers the constraints that steps fall under: one for each declaration of fairness, and choice of what it is for. */
export class Constraints {
  readonly kinds: Kind[] = [];
  /** Of each constraint, which declaration it comes from. */
  readonly declarations: number[] = [];
  readonly #known = new Map<string, number>();

  /** `choice` tells apart the values by which the declaration holds. */
  of(declaration: number, kind: Kind, choice: string): number {
    const key = `${declaration}|${choice}`;
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    this.#known.set(key, this.kinds.length);
    this.declarations.push(declaration);
    return this.kinds.push(kind) - 1;
  }

  fairness(constraintsOf: Fairness["constraintsOf"]): Fairness {
    return { kinds: this.kinds, constraintsOf };
  }
}
