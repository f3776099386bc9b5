import { hasLiveness } from "../../model/definition/liveness-names.ts";
import type { Model } from "../../model/definition/model.ts";
import type { CheckOptions, ReductionReport } from "../../result.ts";
import { runWithWatchdog, Suspended, WatchdogTimeout } from "../../search/patience.ts";
import type { Search } from "../../search/search.ts";
import { DEFAULT_TUNING } from "../compiled/kernel/pace.ts";
import { createCompiledSearch } from "../compiled/search/compiled-search.ts";
import { discardArrays } from "../compiled/state/accessors/array-faces.ts";
import { SpecRuleError } from "../compiled/state/encoding/words.ts";
import type { ProofBudget } from "./cases.ts";
import { buildProof, type Proof } from "./proof.ts";
import { ReducedStepper } from "./reduced-stepper.ts";
import { Unproven } from "./unproven.ts";

interface ReducedSearch {
  readonly search: Search;
  reduction(): ReductionReport;
  readonly ofProof: { readonly seconds: number; readonly memory: number };
}

const MAX_RUNS = 200_000;
/** A case takes about half a kibibyte. */
const RUNS_PER_MEBIBYTE = 2_000;

/** A search with partial order reduction. Where that is not proven to be sound, it is a full one. The proof gets up to half of each limit. */
export const createReducedSearch = (
  model: Model,
  {
    seconds = Number.POSITIVE_INFINITY,
    memory = Number.POSITIVE_INFINITY,
  }: Pick<CheckOptions, "seconds" | "memory"> = {},
  mostRuns = MAX_RUNS,
): ReducedSearch => {
  const began = performance.now();
  const runs = Math.min(mostRuns, Math.floor((memory / 2) * RUNS_PER_MEBIBYTE));
  const budget = { runs, until: began + (seconds / 2) * 1_000 };
  const proof = tryProof(model, budget);
  // Also if it was given up: V8 is slow to give memory back.
  const ofProof = {
    seconds: (performance.now() - began) / 1_000,
    memory: (runs - Math.max(0, budget.runs)) / RUNS_PER_MEBIBYTE,
  };
  if (typeof proof === "string")
    return {
      search: createCompiledSearch(model),
      ofProof,
      reduction: () => ({ skipped: 0, unused: proof }),
    };
  const steppers: ReducedStepper[] = [];
  const search = createCompiledSearch(
    model,
    DEFAULT_TUNING,
    undefined,
    (searched, pace, listener) => {
      steppers.push(new ReducedStepper(proof, searched, pace, listener));
      return steppers.at(-1)!;
    },
  );
  return {
    search,
    ofProof,
    reduction: () => ({ skipped: steppers.reduce((sum, { skipped }) => sum + skipped, 0) }),
  };
};

const tryProof = (model: Model, budget: ProofBudget): Proof | string => {
  if (hasLiveness(model)) return "liveness needs every step";
  if (model.symmetric.length > 0) return "states are counted up to symmetry";
  try {
    return runWithWatchdog(() => buildProof(model, budget));
  } catch (error) {
    discardArrays();
    // A recipe may loop in a state that is not reachable. What is wrong with an initial state the search tells better.
    if (error instanceof WatchdogTimeout || error instanceof Suspended)
      return "the proof took too long";
    if (error instanceof Unproven || error instanceof SpecRuleError || error instanceof RangeError)
      return error.message;
    throw error;
  }
};
