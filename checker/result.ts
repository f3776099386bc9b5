// The result of a check, as data. These are also the fields of --json.

import type { Verdict } from "../specs/language/index.ts";

/**
 * Why a search made no use of other threads: it was over before they were worth it, or before they were there; the memory
 * allowed has no room for them; the reference engine has no use for any; or the model cannot be built again, for want of an
 * address, because its constants hold what no thread can be given, or for another reason. Or one of them was stuck.
 */
export type SingleThreadReason =
  | {
      readonly why:
        | "short"
        | "late"
        | "memory"
        | "reference"
        | "unaddressed"
        | "uncloneable"
        | "stuck";
    }
  | { readonly why: "unbuilt"; readonly message: string };

export type { Verdict };

/** A value as JSON: ids by name (`"rm1"`), sets and bags as sorted lists, maps as objects by key. */
export type Json =
  | null
  | boolean
  | number
  | string
  | readonly Json[]
  | { readonly [name: string]: Json };

export type PropertyKind =
  | "invariant"
  | "step"
  | "witness"
  | "refinement"
  | "liveness"
  | "deadlock";

export interface PropertyResult {
  readonly kind: PropertyKind;
  /** `verified` for a witness that was reached; `incomplete` if the search ended too early. */
  readonly verdict: Verdict;
  /** Number of states on the shortest run to the violation, or to the witness. */
  readonly depth?: number;
  /** Set for a refinement if no fairness of the abstract spec was checked. */
  readonly safetyOnly?: true;
}

export interface TraceStep {
  /** The action's name; `init` for the first step. */
  readonly action: string;
  readonly args: { readonly [name: string]: Json };
  readonly state: { readonly [variable: string]: Json };
}

/** The part of a predicate that is false, and the values of the state in it. */
export interface Part {
  /** As it runs; absent where it is the whole predicate. */
  readonly text?: string;
  readonly values: readonly { readonly text: string; readonly value: Json }[];
}

/** A quantifier that decided a predicate, with the values that decided it. */
export interface Because {
  readonly over: string;
  readonly quantifier: "every" | "some" | "filter" | "count";
  readonly predicate: string;
  readonly result: boolean | number;
  readonly values: readonly Json[];
  /** Of an `every` that fails: which part of its predicate is false. */
  readonly part?: Part;
}

/** Fairness of an action that would rule a run out. */
export interface FairnessSuggestion {
  readonly action: string;
  readonly fairness: "weak" | "strong";
  readonly by?: readonly string[];
}

/** One fairness constraint of a refined spec. */
export interface AbstractFair {
  /** The name of the refined spec. */
  readonly of: string;
  readonly fairness: "weak" | "strong";
  /** Several if they are fair together. */
  readonly actions: readonly string[];
  /** The values of the parameters for each of which the actions are fair. */
  readonly args: { readonly [name: string]: Json };
}

/** The reasons why a property is violated. */
export interface Why {
  readonly because: readonly Because[];
  /** The part of the property that is false, unless it is a quantifier. */
  readonly part?: Part;
  /** Reasons that the spec gave by `explain`. */
  readonly explanations?: readonly string[];
  /** For a refinement: the other spec, and its state before and after the step that it does not allow. */
  readonly abstract?: { readonly of: string; readonly before?: Json; readonly after: Json };
  /** For a refinement that is broken by an infinite run: the fairness of the other spec that the run lacks. */
  readonly abstractFairness?: AbstractFair;
  /** For liveness made by `forEach`: the values for which it is violated. */
  readonly choice?: readonly Json[];
  /** For liveness: each of these alone would rule out every such run. */
  readonly sufficient?: readonly FairnessSuggestion[];
  /** For liveness, if none of them alone is enough: all of these together are. */
  readonly together?: readonly FairnessSuggestion[];
  /** For a deadlock: what the environment can still do. */
  readonly environment?: readonly {
    readonly action: string;
    readonly args: { readonly [name: string]: Json };
  }[];
  /** For a deadlock: why each action of the protocol is impossible. */
  readonly refused?: readonly DisabledAction[];
  /** If something could not be evaluated: the error. */
  readonly error?: string;
}

export interface DisabledAction {
  readonly action: string;
  /** The named condition that is false. */
  readonly condition?: string;
  /** The source of the guard or condition, as compiled. */
  readonly text?: string;
  /** For how many choices of arguments; 0 if there was none to make. */
  readonly choices: number;
}

export interface Trace {
  readonly schema: 1;
  readonly target: string;
  /** The URL of the module that exports the instance, if it was made by `instancesOf`. */
  readonly module?: string;
  /** In a saved trace: the same module as a path relative to the file, since folders are moved and cloned. */
  readonly path?: string;
  readonly mutant?: string;
  readonly constants: Json;
  readonly verdict: Verdict;
  readonly property?: string;
  readonly kind?: PropertyKind;
  readonly why?: Why;
  readonly steps: readonly TraceStep[];
  /** For a run that goes on for ever: the index of the state to which the last step returns. */
  readonly loop?: number;
}

/** What a successful check did not exercise, and how far away the witnesses are. */
export interface Strength {
  readonly actionsNeverTaken: readonly string[];
  /** `action` or `action.condition`: evaluated, and never false. */
  readonly guardsAlwaysTrue: readonly string[];
  /** Paths such as `rm[rm1].state` whose value was the same in every state. */
  readonly variablesNeverChanged: readonly string[];
  /** Paths of enumerations with the values that they never held: `rm[].state: aborted`. */
  readonly valuesNeverSeen: readonly string[];
  /** Refinements that map every state to the same state of the other spec, and so check nothing. */
  readonly mappingsNeverChanged: readonly string[];
  /** Invariants made by `implies` whose premise never held. */
  readonly premisesNeverHeld: readonly string[];
  /** The number of actions on the shortest run to each witness. */
  readonly witnesses: { readonly [name: string]: number };
}

/** The limit or signal that ended the search early. */
export type Stop = "states" | "memory" | "time" | "interrupted";

/** What came of partial order reduction. */
export interface ReductionReport {
  /** Enabled steps that were not taken. If there are any, counts are those of the reduced search, and runs need not be the shortest. */
  readonly skipped: number;
  /** Why the search was a full one. */
  readonly unused?: string;
}

/** How a search used its checkpoint folder. */
export interface CheckpointReport {
  /** The number of stored states that the search resumed from. */
  readonly from?: number;
  /** How many of them come from a checkpoint of format 1, which cannot show whether helpers or constants were edited since. */
  readonly uncheckedStates?: number;
  /** Why the search started from the beginning, although there was a checkpoint. */
  readonly restarted?: string;
  /** After a restart that did not get as far: the number of states in the earlier checkpoint, which is still in the folder. */
  readonly staleStates?: number;
  /** Why no later search can resume from this one. */
  readonly notResumable?: string;
  /** Why the last checkpoint could not be written. */
  readonly failure?: string;
}

export interface Result {
  readonly schema: 1;
  readonly verdict: Verdict;
  readonly expected: Verdict;
  readonly target: string;
  readonly mutant?: string;
  readonly engine: "compiled" | "reference";
  /**
   * The ids up to whose exchange states are counted; and what it takes to find the representative of a generated state. A verdict
   * rests on samples where it says so: of these properties and actions it is not certain that they treat the ids alike.
   */
  readonly symmetric?: {
    readonly ids: readonly string[];
    readonly microseconds?: number;
    readonly sampled?: readonly string[];
  };
  readonly partialOrder?: ReductionReport;
  /** If several threads were asked for: how many searched, including this one, and why not more. */
  readonly workers?: {
    readonly asked: number;
    readonly used: number;
    readonly alone?: SingleThreadReason;
  };
  /** With the profile: the bytes of a packed state, and of each variable by itself. */
  readonly width?: { readonly bytes: number; readonly variables: Readonly<Record<string, number>> };
  /** If it was asked for: what took longest, and why. Only of the first thread. */
  readonly profile?: readonly {
    /** An action, or a property with its spec. */
    readonly of: string;
    readonly seconds: number;
    /** In how many different ways it was found to behave; each costs some 50 microseconds. */
    readonly ways: number;
    /** False if it reads too much to be remembered, and was run in every state. */
    readonly remembered: boolean;
  }[];
  /** Present if checkpoints were asked for. */
  readonly checkpoint?: CheckpointReport;
  readonly states: number;
  readonly generated: number;
  readonly depth: number;
  /** The number of steps cut off by each bound. */
  readonly cut: { readonly [bound: string]: number };
  readonly seconds: number;
  readonly statesPerSecond: number;
  readonly generatedPerSecond: number;
  readonly bytesPerState: number;
  readonly properties: { readonly [name: string]: PropertyResult };
  /** How often each action was taken. */
  readonly actions: { readonly [name: string]: number };
  readonly strength?: Strength;
  readonly violations: readonly Trace[];
  readonly stoppedBy?: Stop;
  readonly stateHash?: string;
  /** The error, or the reason why the search is incomplete. */
  readonly message?: string;
  /** Differences from what the instance expects. */
  readonly mismatches: readonly Mismatch[];
}

export type Mismatch =
  | {
      readonly what: "states" | "generated" | "depth";
      readonly expected: number;
      readonly found: number;
    }
  | { readonly what: "breaks"; readonly expected: string; readonly found: string };

export interface Progress {
  readonly states: number;
  readonly generated: number;
  readonly depth: number;
  /** States whose steps have not been taken yet. */
  readonly queue: number;
  /** How many times as many states the depth at hand has as the one before. */
  readonly growth?: number;
  readonly seconds: number;
}

export interface Limits {
  readonly states?: number;
  /** Memory that the search may allocate, in MiB. */
  readonly memory?: number;
  readonly seconds?: number;
}

export interface ClusterOptions {
  /** The Redis that hands out the jobs: `redis://HOST:PORT`. */
  readonly redis: string;
  /** The folder for the states, which all machines share. */
  readonly store: string;
  /** Is told when the search waits for a worker, or for Redis. */
  readonly onNotice?: (line: string) => void;
}

export interface CheckOptions extends Limits {
  readonly engine?: "compiled" | "reference";
  /** Check only these properties. Deadlock is then checked only if it is named, too. */
  readonly properties?: readonly string[];
  /** Return a run for every property violated at the depth of the first violation, not only for the first. */
  readonly all?: boolean;
  /** Continue after a violation until every property is decided. The runs are still the shortest. */
  readonly keepGoing?: boolean;
  readonly hash?: boolean;
  /** Treat states that differ only by swapping symmetric ids as one. */
  readonly symmetry?: boolean;
  /** Take steps that are proven to be independent in one order only. Runs need not be the shortest then. */
  readonly partialOrder?: boolean;
  /** Search with up to this many threads. The result is the same. */
  readonly workers?: number;
  /** Store states compressed, without loss: about half the memory, and slower. For one worker. */
  readonly compress?: boolean;
  /** Tell which actions and properties took longest, and why. */
  readonly profile?: boolean;
  /** Write the search into this folder now and then, and go on from what is there. */
  readonly checkpoint?: string;
  /** Let the processes of `quorate worker` search, with the states on disk. The result is the same. Liveness is refused. */
  readonly cluster?: ClusterOptions;
  readonly signal?: AbortSignal;
  readonly onProgress?: (progress: Progress) => void;
}
