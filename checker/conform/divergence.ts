// Where an implementation left its spec: data, and no wording.
import type { Json } from "../result.ts";

/** A step of the spec: an action with its arguments. */
export interface NamedStep {
  readonly action: string;
  readonly args: { readonly [name: string]: Json };
}

/** What was observed of a state, by path: `rm[rm1].state`. */
export type ObservedFields = { readonly [path: string]: Json };

/** A step of the implementation that the spec could follow. */
export interface MatchedStep {
  readonly action: string;
  readonly args: Json;
  readonly seen: ObservedFields;
  /** The steps of the spec that it may stand for. Empty if the spec did nothing. */
  readonly as: readonly NamedStep[];
  /** The spec may have done nothing. */
  readonly stutter: boolean;
  /** The number of states that the spec may be in after it. */
  readonly candidates: number;
}

/** A part of the state whose observed value differs from the spec's. */
export interface Difference {
  readonly path: string;
  /** What was observed: the whole part, some of its members, members that it lacks, or its size. */
  readonly asked: "is" | "has" | "lacks" | "size";
  readonly observed: Json;
  /** Absent if the spec's value has no such field. */
  readonly spec?: Json;
  /** If the spec's variable cannot have the observed value: the values that it can have. */
  readonly foreign?: string;
}

/** How far one hint could be followed from one candidate, without hidden steps. */
export interface Attempt {
  /** The actions of the hint in order, with the known arguments. Empty for a stutter. */
  readonly way: readonly string[];
  /** The index of the action that could not be taken. Absent if all could. */
  readonly stuck?: number;
  readonly outcome:
    | { readonly kind: "before"; readonly differences: readonly Difference[] }
    /** The action cannot have the observed arguments in this state. */
    | { readonly kind: "no-arguments" }
    /** The first false condition of the guard, for each choice of arguments. */
    | { readonly kind: "refused"; readonly refusals: readonly FailedGuard[] }
    | {
        readonly kind: "after";
        readonly args: NamedStep["args"];
        readonly differences: readonly Difference[];
      };
}
export interface FailedGuard {
  readonly args: NamedStep["args"];
  /** Absent if the guard is a single function. */
  readonly condition?: string;
  /** The source of the condition. */
  readonly text: string;
}

/** A state that the spec may have been in, and why it does not lead to what was observed. */
export interface Candidate {
  readonly state: { readonly [variable: string]: Json };
  readonly enabled: readonly NamedStep[];
  readonly attempts: readonly Attempt[];
}

/**
 * `initial-mismatch`: no initial state fits the observation. `pre-mismatch`: no candidate fits the observation before the step.
 * `no-action-enabled`: no hinted action can have these arguments, or no action is enabled. `guard-false`: the guards of all hinted
 * actions are false. `post-mismatch`: a hinted action can be taken, but leads to another state. `needs-more-hidden`: one more hidden
 * step would be enough. `invariant-violated`: the spec can follow, but breaks its own invariant. `threw`: the implementation threw
 * while it listed its steps. `inconclusive`: there were more candidates than allowed. `nothing-observed`: no step named an action or
 * showed any state.
 */
export type DivergenceClass =
  | "initial-mismatch"
  | "pre-mismatch"
  | "no-action-enabled"
  | "guard-false"
  | "post-mismatch"
  | "needs-more-hidden"
  | "invariant-violated"
  | "threw"
  | "inconclusive"
  | "nothing-observed";

export interface Divergence {
  readonly schema: 1;
  readonly target: string;
  readonly class: DivergenceClass;
  /** The number of earlier steps that are no longer known. */
  readonly omitted: number;
  /** What was observed before the first step of the run. */
  readonly start: ObservedFields;
  /** The longest prefix that the spec could follow. */
  readonly run: readonly MatchedStep[];
  /** The step that it could not follow. Absent if the initial state does not fit, and for `threw`. */
  readonly step?: {
    readonly action: string;
    readonly args: Json;
    readonly before: ObservedFields;
    readonly seen: ObservedFields;
  };
  /** The number of states that the spec may have been in before the step, and the closest of them, best first. */
  readonly candidates: number;
  readonly closest: readonly Candidate[];
  /** Steps that were not hinted at, but lead from a candidate to the observed state. */
  readonly fitting: readonly NamedStep[];
  /** For `needs-more-hidden`: how many hidden steps are needed, and the path with them. */
  readonly hidden?: { readonly needed: number; readonly path: readonly NamedStep[] };
  /** An earlier hidden step may be missing. With `eager` the run may fit. */
  readonly narrowed?: true;
  /** For `invariant-violated`: a state that fits the observation, and the invariants that it breaks. */
  readonly broken?: { readonly invariants: readonly string[]; readonly state: Candidate["state"] };
  /** For `threw`: the error. */
  readonly threw?: { readonly message: string; readonly stack?: string };
  /** For `inconclusive`: how many candidates were allowed. */
  readonly cap?: number;
}
