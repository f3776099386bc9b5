// What is asked of the state at hand and of the step to it, each answered once for each of the values that it reads.

import {
  type MemoizedPredicate,
  memoizeStatePredicate,
  memoizeStepProperty,
  requireBooleanResult,
} from "../engines/compiled/memo/memoized-predicates.ts";
import { RefinedStep } from "../engines/compiled/refinement/refined-step.ts";
import { getAccessors } from "../engines/compiled/state/accessors/accessors.ts";
import type { Layout } from "../engines/compiled/state/encoding/layout.ts";
import { beforeStore, currentStore } from "../engines/compiled/state/encoding/words.ts";
import { tracingBeforeStore, tracingStore } from "../engines/compiled/state/tracer.ts";
import type { Model, StateProperty, StepProperty } from "../model/definition/model.ts";
import { DEADLOCK } from "../model/definition/properties.ts";
import type { PropertyKind } from "../result.ts";
import type { EnabledStep } from "./successors.ts";

/** A promise that was found broken. */
export interface ViolatedProperty {
  readonly kind: PropertyKind;
  readonly property: string;
}

type StateCheck = () => boolean;
type StepCheck = (step: EnabledStep) => boolean;

/** Beyond this many bytes what is known of a refined spec is forgotten between two runs. */
const MAX_REFINEMENT_BYTES = 1 << 27;

/** A spec that is refined, and whether it can take the step to the state at hand. */
interface RefinementChecker {
  readonly step: RefinedStep;
  readonly allows: () => boolean;
}

const toRefinementViolation = (
  broken: RefinementChecker | undefined,
): ViolatedProperty | undefined => broken && { kind: "refinement", property: broken.step.name };

export class MemoizedProperties {
  readonly #model: Model;
  readonly #view: Readonly<Record<string, unknown>>;
  readonly #remembered: MemoizedPredicate<unknown>[] = [];
  readonly #invariants: readonly StateCheck[];
  readonly #steps: readonly StepCheck[];
  readonly #within: readonly StateCheck[];
  readonly #allow: readonly StepCheck[];
  readonly #witnesses: readonly StateCheck[];
  readonly #refinedAnew: () => readonly RefinementChecker[];
  #refined: readonly RefinementChecker[];

  constructor(model: Model, layout: Layout) {
    const { view } = getAccessors(layout.root, currentStore);
    const { view: viewBefore } = getAccessors(layout.root, beforeStore);
    const { view: tracingView } = getAccessors(layout.root, tracingStore);
    const { view: tracingViewBefore } = getAccessors(layout.root, tracingBeforeStore);
    const remember = <P>(remembered: MemoizedPredicate<P>): P => {
      this.#remembered.push(remembered);
      return remembered.holds;
    };
    const ofState = ({ name, holds }: Pick<StateProperty, "name" | "holds">): StateCheck => {
      const asked = remember(
        memoizeStatePredicate(`${model.spec.name}: ${name}`, holds, tracingView),
      );
      return () => asked(view);
    };
    const ofStep = (property: StepProperty): StepCheck => {
      const asked = remember(
        memoizeStepProperty(model.spec.name, property, tracingViewBefore, tracingView),
      );
      return (step) => asked(viewBefore, view, step);
    };
    this.#model = model;
    this.#view = view;
    this.#invariants = model.invariants.map(ofState);
    this.#steps = model.steps.map(ofStep);
    this.#within = model.within.map(ofState);
    this.#allow = model.allow.map(ofStep);
    this.#witnesses = model.witnesses.map(ofState);
    this.#refinedAnew = () =>
      model.refinements.map((refinement) => {
        const step = new RefinedStep(refinement);
        const { holds } = step.memoize(tracingViewBefore, tracingView);
        return { step, allows: () => holds(viewBefore, view, { name: "", args: {} }) };
      });
    this.#refined = this.#refinedAnew();
  }

  /** Makes code of what is known by now. */
  compile(): void {
    for (const remembered of this.#remembered) remembered.compile();
  }

  /** The first promise that the initial state at hand breaks. */
  checkInitial(): ViolatedProperty | undefined {
    const broken = this.#ofState();
    return (
      broken ?? toRefinementViolation(this.#refined.find(({ step }) => !step.starts(this.#view)))
    );
  }

  /** The first promise that the step to the state at hand breaks, or that state itself: of one that is unchanged all is known. */
  checkStep(step: EnabledStep, isUnchanged: boolean): ViolatedProperty | undefined {
    const broken = isUnchanged ? undefined : this.#ofState();
    if (broken !== undefined) return broken;
    for (let i = 0; i < this.#steps.length; i++)
      if (!this.#steps[i](step)) return { kind: "step", property: this.#model.steps[i].name };
    if (isUnchanged) return undefined;
    return toRefinementViolation(this.#refined.find(({ allows }) => !allows()));
  }

  #ofState(): ViolatedProperty | undefined {
    for (let i = 0; i < this.#invariants.length; i++)
      if (!this.#invariants[i]())
        return { kind: "invariant", property: this.#model.invariants[i].name };
    return undefined;
  }

  /** Whether it is no mistake that the protocol can do nothing in the state at hand. */
  checkDeadlock(): ViolatedProperty | undefined {
    const { deadlock, terminal } = this.#model;
    if (!deadlock || (terminal !== undefined && requireBooleanResult(terminal(this.#view))))
      return undefined;
    return { kind: "deadlock", property: DEADLOCK };
  }

  /** The first bound beyond which the state at hand lies, or -1. */
  findStateBound(): number {
    for (let i = 0; i < this.#within.length; i++) if (!this.#within[i]()) return i;
    return -1;
  }

  /** The first bound that refuses the step to the state at hand, or -1. */
  findStepBound(step: EnabledStep): number {
    for (let i = 0; i < this.#allow.length; i++) if (!this.#allow[i](step)) return i;
    return -1;
  }

  /** Whether the state at hand is one that the witness of this number asks for. */
  isWitness(i: number): boolean {
    return this.#witnesses[i]();
  }

  /** Before a run, since this uses the words of the state at hand. A spec that is refined may have more states than can be kept. */
  beginRun(): void {
    const bytes = this.#refined.reduce((sum, { step }) => sum + step.bytes, 0);
    if (bytes > MAX_REFINEMENT_BYTES) this.#refined = this.#refinedAnew();
  }
}
