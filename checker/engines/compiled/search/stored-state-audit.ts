// Audits the states that a search has inherited from the checkpoint of an earlier release.
//
// That release did not look for the mistakes of model/audit/, and may have lost writes. Only running
// the spec shows either, so every inherited state is expanded once more. That is about as much work
// as finding it was. The search therefore goes on first, and audits only what its verdict needs.
import { OutdatedCheckpointError } from "../../../search/search.ts";
import { type Kernel, withoutCounting } from "../kernel/kernel.ts";
import { STATES_PER_CLOCK_CHECK } from "../kernel/tuning.ts";
import type { Findings } from "./findings.ts";
import type { Stepper } from "./stepper.ts";

/** The indexes from `from` up to, but excluding, `to`. Checkpoints store these fields. */
export interface StateRange {
  readonly from: number;
  readonly to: number;
}

/** The methods throw an OutdatedCheckpointError if the spec now behaves differently. */
export class StoredStateAudit {
  readonly #findings: Findings;
  /** The states that have yet to be audited. */
  pending: StateRange | undefined;

  constructor(findings: Findings) {
    this.#findings = findings;
  }

  /** Audits states until the deadline, and returns whether all are done. The queue must be empty. */
  advance(stepper: Stepper, deadline: number): boolean {
    while (this.pending !== undefined) {
      const { from, to } = this.pending;
      const end = Math.min(to, from + STATES_PER_CLOCK_CHECK);
      this.#auditRange(stepper, from, end);
      if (this.#findings.hasNew) throw new OutdatedCheckpointError();
      this.pending = end < to ? { from: end, to } : undefined;
      if (performance.now() >= deadline) break;
    }
    return this.pending === undefined;
  }

  /** Audits the expanded states on the traces of the violations. */
  auditCounterexamples(stepper: Stepper): void {
    if (this.pending === undefined) return;
    const { kernel } = stepper;
    const end = Math.min(this.pending.to, kernel.head);
    const lastStates = this.#findings.listLastStates();
    for (const last of lastStates)
      for (let state = last; state >= this.pending.from; state = kernel.parentOf(state))
        if (state < end) this.#auditRange(stepper, state, state + 1);
    if (this.#findings.listLastStates().length > lastStates.length)
      throw new OutdatedCheckpointError();
  }

  #auditRange(stepper: Stepper, from: number, to: number): void {
    const { kernel } = stepper;
    let child = findFirstChild(kernel, from);
    withoutCounting(kernel, () => {
      for (let state = from; state < to; state++) {
        child = stepper.revisit(state, child);
        if (child < 0) throw new OutdatedCheckpointError();
      }
    });
  }
}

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
