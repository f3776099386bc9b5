import { forget } from "../compile/faces/array-faces.ts";
import { compiledSearch } from "../compile/search/compiled-search.ts";
import { PACE } from "../compile/search/pace.ts";
import { Refusal } from "../compile/words/words.ts";
import type { Search } from "../explore/search.ts";
import type { Model } from "../model/model.ts";
import type { Reduction } from "../result.ts";
import { NeverCameBack, patiently, Suspended } from "../run/patience.ts";
import { type Proof, proofOf } from "./proof.ts";
import { ReducedStepper } from "./reduced-stepper.ts";
import { Unproven } from "./unproven.ts";

interface Reduced {
  readonly search: Search;
  reduction(): Reduction;
  readonly secondsOfProof: number;
}

/** A search with partial order reduction. Where that is not proven to be sound, it is a full one. */
export const reducedSearch = (model: Model, mostRuns?: number): Reduced => {
  const began = performance.now();
  const proof = provenOrWhyNot(model, mostRuns);
  const secondsOfProof = (performance.now() - began) / 1_000;
  if (typeof proof === "string")
    return { search: compiledSearch(model), secondsOfProof, reduction: () => ({ skipped: 0, unused: proof }) };
  const steppers: ReducedStepper[] = [];
  const search = compiledSearch(model, PACE, undefined, (searched, pace, listener) => {
    steppers.push(new ReducedStepper(proof, searched, pace, listener));
    return steppers.at(-1)!;
  });
  return { search, secondsOfProof, reduction: () => ({ skipped: steppers.reduce((sum, { skipped }) => sum + skipped, 0) }) };
};

const provenOrWhyNot = (model: Model, mostRuns: number | undefined): Proof | string => {
  if (model.liveness.length > 0) return "liveness needs every step";
  if (model.symmetric.length > 0) return "states are counted up to symmetry";
  try {
    return patiently(() => proofOf(model, mostRuns));
  } catch (error) {
    forget();
    // A recipe may loop in a state that is not reachable. What is wrong with an initial state the search tells better.
    if (error instanceof NeverCameBack || error instanceof Suspended) return "the proof took too long";
    if (error instanceof Unproven || error instanceof Refusal || error instanceof RangeError) return error.message;
    throw error;
  }
};
