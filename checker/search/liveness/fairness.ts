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
}

export type LabelsByState = Pick<StateGraph, "states" | "offsets" | "labels">;

/** A bit set for each state, with the constraints that have an enabled step there. */
export class EnabledConstraints {
  readonly #wordsPerState: number;
  readonly #bits: Uint32Array;

  constructor(
    { states, offsets, labels }: LabelsByState,
    { kinds, constraintsOf }: FairnessConstraints,
  ) {
    this.#wordsPerState = Math.ceil(kinds.length / 32);
    this.#bits = new Uint32Array(states * this.#wordsPerState);
    for (let state = 0; state < states; state++) {
      for (let edge = offsets[state]; edge < offsets[state + 1]; edge++) {
        for (const constraint of constraintsOf[labels[edge]])
          this.#bits[state * this.#wordsPerState + (constraint >>> 5)] |= 1 << (constraint & 31);
      }
    }
  }

  hasAny(state: number, except?: EnabledConstraints): boolean {
    for (let word = state * this.#wordsPerState; word < (state + 1) * this.#wordsPerState; word++)
      if ((this.#bits[word] & ~(except === undefined ? 0 : except.#bits[word])) !== 0) return true;
    return false;
  }

  has(state: number, constraint: number): boolean {
    return (
      (this.#bits[state * this.#wordsPerState + (constraint >>> 5)] & (1 << (constraint & 31))) !==
      0
    );
  }
}
