import type { PropertyKind } from "../../result.ts";
import { evaluatePredicate } from "../call-spec.ts";
import type { Arguments, Model } from "../definition/model.ts";
import type { PlainState } from "../state/plain-state.ts";
import { RefinementCheck } from "./refinement-check.ts";

export interface ViolatedProperty {
  readonly kind: PropertyKind;
  readonly property: string;
}
const NONE: ReadonlySet<string> = new Set();

type Step = { readonly name: string; readonly args: Arguments };

/** What a model's properties and bounds say of states and steps, in declared order. */
export class PropertyEvaluator {
  private readonly model: Model;
  readonly refinements: readonly RefinementCheck[];

  constructor(model: Model) {
    this.model = model;
    this.refinements = model.refinements.map(
      (refinement) => new RefinementCheck(model, refinement),
    );
  }

  /** The invariants that do not hold. */
  checkInvariants(state: PlainState): ViolatedProperty[] {
    const violated = this.model.invariants.filter(
      ({ name, holds }) => !this.evaluate("invariant", name, () => holds(state), state),
    );
    return violated.map(({ name }) => ({ kind: "invariant", property: name }));
  }

  /** The refinements whose spec does not start so. */
  checkInitialState(state: PlainState): ViolatedProperty[] {
    return this.refinements
      .filter((check) => !check.allowsInitialState(state))
      .map(({ name }) => ({ kind: "refinement", property: name }));
  }

  /** The step properties that do not hold, and the refinements whose spec has no such step. */
  checkStep(before: PlainState, after: PlainState, step: Step): ViolatedProperty[] {
    const violated = this.model.steps.filter(
      ({ name, holds }) =>
        !this.evaluate("step property", name, () => holds(before, after, step), before, after),
    );
    const strangers = this.refinements.filter((check) => !check.allowsStep(before, after));
    return [
      ...violated.map(({ name }): ViolatedProperty => ({ kind: "step", property: name })),
      ...strangers.map(({ name }): ViolatedProperty => ({ kind: "refinement", property: name })),
    ];
  }

  /** The witnesses that the state is, but for those that are known already, which are not asked. */
  findWitnesses(
    state: PlainState,
    known: { readonly has: (name: string) => boolean } = NONE,
  ): string[] {
    return this.model.witnesses
      .filter(
        ({ name, holds }) =>
          !known.has(name) && this.evaluate("witness", name, () => holds(state), state),
      )
      .map(({ name }) => name);
  }

  /** The first condition of `within` that the state does not meet. */
  findFailedWithin(state: PlainState): string | undefined {
    return this.model.within.find(
      ({ name, holds }) => !this.evaluate("within", name, () => holds(state), state),
    )?.name;
  }

  /** The first condition of `allow` that refuses the step. */
  findFailedAllow(before: PlainState, after: PlainState, step: Step): string | undefined {
    return this.model.allow.find(
      ({ name, holds }) =>
        !this.evaluate("allow", name, () => holds(before, after, step), before, after),
    )?.name;
  }

  /** Whether it is right that nothing more happens. */
  isTerminal(state: PlainState): boolean {
    const { terminal } = this.model;
    return terminal !== undefined && this.evaluate("terminal", "", () => terminal(state), state);
  }

  private evaluate(
    kind: string,
    name: string,
    predicate: () => unknown,
    ...states: PlainState[]
  ): boolean {
    return evaluatePredicate(
      `${this.model.spec.name}: ${kind} ${name}`.trimEnd(),
      predicate,
      states,
    );
  }
}
