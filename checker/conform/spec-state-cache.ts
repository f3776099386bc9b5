// The spec's states that were ever looked at, each once, with the steps that were looked for from it.

import { evaluatePredicate } from "../model/call-spec.ts";
import type { Arguments, Model, ModelAction } from "../model/definition/model.ts";
import { applyAction, enabled, listArguments } from "../model/semantics/step.ts";
import { buildState } from "../model/state/build-state.ts";
import type { PlainState } from "../model/state/plain-state.ts";
import { getStateKey } from "../model/state/state-key.ts";
import type { ExpectedAction } from "./hints.ts";
import { matchesObservation } from "./observation.ts";

/** A state of the spec; equal states are one object, as long as none was forgotten. */
export interface SpecState {
  /** In the order in which they were met. */
  readonly index: number;
  readonly state: PlainState;
  readonly key: string;
  /** What was found out about it: the steps that were looked for, and the invariants that it breaks. */
  steps: Map<ExpectedAction, readonly SpecStep[]> | undefined;
  violatedInvariants: readonly string[] | undefined;
}

/** A step of the spec. */
export interface SpecStep {
  readonly action: ModelAction;
  readonly args: Arguments;
  readonly from: SpecState;
  readonly to: SpecState;
}

export class SpecStateCache {
  readonly model: Model;
  /** How many there were in all; one that was forgotten and met again counts again. */
  visitedCount = 0;
  private readonly byKey = new Map<string, SpecState>();
  // Few hints are about actions whose arguments depend on the state, and these are lost with their hints.
  private readonly argumentCache = new WeakMap<
    ExpectedAction,
    readonly [all: readonly Arguments[], fitting: readonly Arguments[]]
  >();

  constructor(model: Model) {
    this.model = model;
  }

  get size(): number {
    return this.byKey.size;
  }

  initial(): readonly SpecState[] {
    const { initials, variables, spec } = this.model;
    const states = initials.map((initial) =>
      this.intern(buildState(variables, initial, `${spec.name}: init`)),
    );
    return [...new Set(states)];
  }

  /** The steps from a state that are what is wanted, in declared order. */
  stepsFrom(before: SpecState, wanted: ExpectedAction): readonly SpecStep[] {
    const known = before.steps?.get(wanted);
    if (known) return known;
    const found = this.computeSteps(before, wanted);
    (before.steps ??= new Map()).set(wanted, found);
    return found;
  }

  /** The arguments that the action can be given there and that are what is wanted, whether or not it is enabled. */
  listArguments({ state }: SpecState, wanted: ExpectedAction): readonly Arguments[] {
    const all = listArguments(this.model, wanted.action, state);
    const known = this.argumentCache.get(wanted);
    if (known?.[0] === all) return known[1];
    const fitting =
      wanted.args.leaves.length === 0
        ? all
        : all.filter((args) => matchesObservation(wanted.args, args));
    this.argumentCache.set(wanted, [all, fitting]);
    return fitting;
  }

  /** Where the action would lead if nothing refused it: to see what waits for it. Its effect may go wrong there. */
  applyIgnoringGuard(before: SpecState, wanted: ExpectedAction): readonly SpecState[] {
    const { action } = wanted;
    return this.listArguments(before, wanted).flatMap((args) => {
      try {
        return [this.intern(applyAction(this.model, action, before.state, args))];
      } catch {
        return [];
      }
    });
  }

  /** The invariants of the spec that the state breaks. */
  findViolatedInvariants(at: SpecState): readonly string[] {
    if (at.violatedInvariants) return at.violatedInvariants;
    const { invariants, spec } = this.model;
    const says = ({ name, holds }: (typeof invariants)[number]) =>
      evaluatePredicate(`${spec.name}: invariant ${name}`, () => holds(at.state), [at.state]);
    return (at.violatedInvariants = invariants
      .filter((invariant) => !says(invariant))
      .map(({ name }) => name));
  }

  /** Keeps these states alone. */
  retainOnly(states: Iterable<SpecState>): void {
    this.byKey.clear();
    for (const state of states) {
      state.steps = undefined;
      this.byKey.set(state.key, state);
    }
  }

  private computeSteps(before: SpecState, wanted: ExpectedAction): readonly SpecStep[] {
    const { action } = wanted;
    const taken: SpecStep[] = [];
    for (const args of this.listArguments(before, wanted)) {
      if (!enabled(this.model, action, before.state, args)) continue;
      taken.push({
        action,
        args,
        from: before,
        to: this.intern(applyAction(this.model, action, before.state, args)),
      });
    }
    return taken;
  }

  private intern(state: PlainState): SpecState {
    const key = getStateKey(this.model.variables, state);
    const known = this.byKey.get(key);
    if (known) return known;
    const met: SpecState = {
      index: this.visitedCount++,
      state,
      key,
      steps: undefined,
      violatedInvariants: undefined,
    };
    this.byKey.set(key, met);
    return met;
  }
}
