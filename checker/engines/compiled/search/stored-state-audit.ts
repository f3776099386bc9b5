// Audits the states that a search has inherited from a checkpoint: each is checked and expanded once
// more, which is about as much work as finding it was. There are two causes.
//
// - An earlier release wrote the checkpoint. It did not look for the mistakes of model/audit/, and
//   may have lost writes. The search goes on first, and audits only what its verdict needs.
// - Properties were added since. The audit then comes first, so that counterexamples and the runs
//   to witnesses are still the shortest.
import {
  type AuditCause,
  CHANGED_BEHAVIOR,
  OutdatedCheckpointError,
} from "../../../search/search.ts";
import { type Kernel, withoutCounting } from "../kernel/kernel.ts";
import { STATES_PER_CLOCK_CHECK } from "../kernel/tuning.ts";
import { RefinedStep } from "../refinement/refined-step.ts";
import type { Findings } from "./findings.ts";
import type { InitialStates } from "./initial-states.ts";
import type { Stepper } from "./stepper.ts";

/** The indexes from `from` up to, but excluding, `to`. Checkpoints store these fields. */
export interface PendingAudit {
  readonly from: number;
  readonly to: number;
  /** If it is missing, the cause is an earlier release. */
  readonly cause?: AuditCause;
}

const ADDED_VIOLATION = "one of its states or steps violates a property that was added since";

/** The methods throw an OutdatedCheckpointError if the search must start again. */
export class StoredStateAudit {
  readonly #findings: Findings;
  /** Lists the initial states a second time. Some checks apply only to them. */
  readonly #initialStates: InitialStates;
  /** The states that have yet to be audited. */
  pending: PendingAudit | undefined;

  constructor(findings: Findings, initialStates: InitialStates) {
    this.#findings = findings;
    this.#initialStates = initialStates;
  }

  /** Audits states until the deadline, and returns whether all are done. */
  advance(stepper: Stepper, deadline: number): boolean {
    while (this.pending !== undefined) {
      const { from, to, cause } = this.pending;
      if (cause === "addedProperties" && !this.#initialStates.isDone) {
        const refined = RefinedStep.among(stepper.model.steps);
        this.#audit(() => this.#initialStates.advance(stepper, refined));
      } else {
        const end = Math.min(to, from + STATES_PER_CLOCK_CHECK);
        this.#audit(() => revisitRange(stepper, from, end));
        if (end === to) this.auditCounterexamples(stepper);
        this.pending = end < to ? { ...this.pending, from: end } : undefined;
      }
      if (performance.now() >= deadline) break;
    }
    return this.pending === undefined;
  }

  /** Audits the inherited states on the traces of the violations, which must occur again. */
  auditCounterexamples(stepper: Stepper): void {
    if (this.pending === undefined) return;
    const { to } = this.pending;
    for (const { property, kind, state: last } of this.#findings.byProperty.values()) {
      const violated = this.#audit(() => {
        for (let state = last; state >= 0; state = stepper.kernel.parentOf(state))
          if (state < to) revisitRange(stepper, state, state + 1);
      });
      // Revisiting does not repeat the checks of initial states, which have these other forms.
      const isRepeated = last >= 0 && last < to && kind !== "refinement";
      if (isRepeated && !violated.has(property))
        throw new OutdatedCheckpointError(`its violation of ${property} no longer occurs`);
    }
  }

  /** Returns the properties that are violated while `run` runs. All must be known violations. */
  #audit(run: () => void): ReadonlySet<string> {
    const violated = this.#findings.collectViolated(run);
    if ([...violated].every((property) => this.#findings.byProperty.has(property))) return violated;
    const isAdded = this.pending?.cause === "addedProperties";
    throw new OutdatedCheckpointError(isAdded ? ADDED_VIOLATION : CHANGED_BEHAVIOR);
  }
}

/** States that are still in the queue are only checked, since the search will expand them. */
const revisitRange = (stepper: Stepper, from: number, to: number): void => {
  const { kernel } = stepper;
  let child = findFirstChild(kernel, from);
  withoutCounting(kernel, () => {
    for (let state = from; state < to; state++) {
      if (state >= kernel.head) kernel.recheck(state);
      else child = stepper.revisit(state, child);
      if (child < 0) throw new OutdatedCheckpointError(CHANGED_BEHAVIOR);
    }
  });
};

/** A breadth-first search stores states in the order of their parents, so this can bisect. */
const findFirstChild = (kernel: Kernel, parent: number): number => {
  let [low, high] = [parent, kernel.count];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (kernel.parentOf(middle) < parent) low = middle + 1;
    else high = middle;
  }
  return low;
};
