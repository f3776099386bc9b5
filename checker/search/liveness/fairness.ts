// Fairness as the decision procedure sees it: a set of constraints on runs, each about some of the labels.
import type { StateGraph } from "../state-graph.ts";

/**
 * Weak: what can be done from some point on for ever is done again and again. Strong: what can be done again and again is. As
 * in TLA+ (Lamport, "The Temporal Logic of Actions", TOPLAS 16(3), 1994, section 5) only steps that change something count.
 */
export type FairnessKind = "weak" | "strong";

export interface FairnessConstraints {
  /** Of each constraint. */
  readonly kinds: readonly FairnessKind[];
  /** The constraints that each label falls under. */
  readonly constraintsOf: readonly (readonly number[])[];
}

/** Which constraints each state enables: some step under it can be taken there. */
export class EnabledConstraints {
  readonly #words: number;
  readonly #bits: Uint32Array;

  constructor(
    { states, offsets, labels }: StateGraph,
    { kinds, constraintsOf }: FairnessConstraints,
  ) {
    this.#words = Math.ceil(kinds.length / 32);
    this.#bits = new Uint32Array(states * this.#words);
    for (let state = 0; state < states; state++) {
      for (let edge = offsets[state]; edge < offsets[state + 1]; edge++) {
        for (const constraint of constraintsOf[labels[edge]])
          this.#bits[state * this.#words + (constraint >>> 5)] |= 1 << (constraint & 31);
      }
    }
  }

  hasAny(state: number): boolean {
    for (let word = state * this.#words; word < (state + 1) * this.#words; word++)
      if (this.#bits[word] !== 0) return true;
    return false;
  }

  has(state: number, constraint: number): boolean {
    return (this.#bits[state * this.#words + (constraint >>> 5)] & (1 << (constraint & 31))) !== 0;
  }
}
