// What holding an implementation against a spec finds: data, and no wording.

import type { Coverage } from "./coverage.ts";
import type { Divergence } from "./divergence.ts";

/** `conforms` only if everything was checked; `inconclusive` if something was left out, or nothing was checked. */
export type ConformVerdict = "conforms" | "diverges" | "inconclusive";

/** Why a result is inconclusive: a limit, the signal, too many candidates, or no action of the spec was ever matched. */
export type Inconclusive = "states" | "time" | "interrupted" | "candidates" | "nothing-matched";

export interface ConformResult extends Coverage {
  readonly schema: 1;
  readonly target: string;
  readonly verdict: ConformVerdict;
  readonly because?: Inconclusive;
  /** The implementation's states, and the steps between them. */
  readonly states: number;
  readonly transitions: number;
  /** Pairs of a state of the implementation and the set of states that the spec may be in at that point. */
  readonly product: number;
  /** The number of states on the longest of the shortest runs. */
  readonly depth: number;
  /** For each bound of the system, the states beyond it. They are compared with the spec, but their successors are not. */
  readonly cut: { readonly [bound: string]: number };
  /** Whether all hidden steps were followed, not only those that were needed at once. */
  readonly eager: boolean;
  readonly seconds: number;
  readonly divergence?: Divergence;
}

export interface ConformProgress {
  readonly states: number;
  readonly transitions: number;
  readonly product: number;
  readonly depth: number;
  readonly queue: number;
  readonly seconds: number;
}

export interface ConformOptions {
  /** The greatest number of pairs to store. */
  readonly states?: number;
  readonly seconds?: number;
  /** The most states that the spec may be in at the same time (default: 4,096). */
  readonly candidates?: number;
  /** How many matched steps are checked again with one field changed, to see if that is noticed (default: 200). */
  readonly samples?: number;
  /** Follows all hidden steps from the start, not only those that are needed at once. */
  readonly eager?: boolean;
  readonly signal?: AbortSignal;
  readonly onProgress?: (progress: ConformProgress) => void;
}
