// Fairness as the liveness check sees it: a numbered set of constraints on runs. Each constraint
// covers some edge labels.
import type { StateGraph } from "../state-graph.ts";

/**
 * Weak: a step that stays enabled forever is taken infinitely often. Strong: a step that is enabled
 * infinitely often is taken infinitely often. As in TLA+, only steps that change the state count
 * (Lamport, "The Temporal Logic of Actions", TOPLAS 16(3), 1994, section 5).
 */
export type FairnessKind = "weak" | "strong";

export interface FairnessConstraints {
  /** The kind of each constraint. */
  readonly kinds: readonly FairnessKind[];
  /** The constraints that each label falls under. */
  readonly constraintsOf: readonly (readonly number[])[];
  /** For each label, whether its steps are assumed to be taken only finitely often. */
  readonly isFinite?: readonly boolean[];
  /** For each label, whether that assumption covers only its early steps (see finite-steps.ts). */
  readonly isEarly?: readonly boolean[];
  /** The action of each label. It is needed only with `isEarly`. */
  readonly actionOf?: readonly number[];
}

export type LabelsByState = Pick<StateGraph, "states" | "offsets" | "labels">;

/** Gives a bit set for each state, with the constraints that have an enabled step there. */
export class EnabledConstraints {
  readonly #offsets: Float64Array;
  readonly #labels: Int32Array;
  /** For each word of a bit set, the constraints that each label falls under. */
  readonly labelBits: readonly Int32Array[];
  /** Another thread can build a copy from these. */
  readonly inputs: readonly [LabelsByState, FairnessConstraints];

  constructor(...inputs: EnabledConstraints["inputs"]) {
    const [{ offsets, labels }, { kinds, constraintsOf }] = inputs;
    this.inputs = inputs;
    this.#offsets = offsets;
    this.#labels = labels;
    this.labelBits = Array.from(
      { length: Math.ceil(kinds.length / 32) },
      () => new Int32Array(constraintsOf.length),
    );
    for (const [label, constraints] of constraintsOf.entries())
      for (const constraint of constraints)
        this.labelBits[constraint >>> 5][label] |= 1 << (constraint & 31);
  }

  /** Returns the bits of 32 constraints, starting with number `32 * word`. */
  getWord(state: number, word: number): number {
    const labels = this.#labels;
    const bitsOf = this.labelBits[word];
    let bits = 0;
    for (let edge = this.#offsets[state], end = this.#offsets[state + 1]; edge < end; edge++)
      bits |= bitsOf[labels[edge]];
    return bits;
  }

  hasAny(state: number, except?: EnabledConstraints): boolean {
    for (let word = 0; word < this.labelBits.length; word++)
      if (this.#hasSome(state, word, ~(except?.getWord(state, word) ?? 0))) return true;
    return false;
  }

  has(state: number, constraint: number): boolean {
    return this.#hasSome(state, constraint >>> 5, 1 << (constraint & 31));
  }

  #hasSome(state: number, word: number, bits: number): boolean {
    const labels = this.#labels;
    const bitsOf = this.labelBits[word];
    for (let edge = this.#offsets[state], end = this.#offsets[state + 1]; edge < end; edge++)
      if ((bitsOf[labels[edge]] & bits) !== 0) return true;
    return false;
  }
}
