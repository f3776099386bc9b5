// The results of `quorate mutants --auto`. These are also the fields of --json.
import type { Verdict } from "../../result.ts";
import type { MutationOperator } from "./generate.ts";

/**
 * How a survivor's searches compare with the original's. `never-run`: no instance reaches the code. `same-counts`: equally many states
 * and steps. `fewer`: fewer of them somewhere, and nowhere more. `more`: more of them somewhere.
 */
export type SurvivorKind = "never-run" | "same-counts" | "fewer" | "more";

export type MutantOutcome =
  | {
      readonly outcome: "killed";
      /** The instance whose verdict changed, and its new verdict. */
      readonly target: string;
      readonly verdict: Verdict;
      readonly property?: string;
      readonly message?: string;
    }
  | { readonly outcome: "survived"; readonly kind: SurvivorKind }
  | { readonly outcome: "undecided"; readonly target: string; readonly message: string };

export type AutoMutantResult = MutantOutcome & {
  readonly schema: 1;
  readonly type: "mutant";
  readonly spec: string;
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly operator: MutationOperator;
  readonly original: string;
  readonly replacement: string;
};

export interface AutoMutantSummary {
  readonly schema: 1;
  readonly type: "summary";
  readonly spec: string;
  /** All that were generated. After Ctrl-C this is more than the three counts below add up to. */
  readonly mutants: number;
  readonly killed: number;
  readonly survived: number;
  readonly undecided: number;
  /** The limit on the states of each search. */
  readonly maxStates: number;
  /** The instances that mutants were checked on, smallest first. */
  readonly instances: readonly string[];
  /** The instances that exceed a limit even without a mutant, and were not used. */
  readonly leftOut: readonly string[];
}
