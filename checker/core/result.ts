// The options and the result of a check. The result's fields are also the output of --json.

import type { Verdict } from "../../specs/language/index.ts";

/**
 * Why a search that was given several threads used only one.
 * - `short`: it ended before more threads were worth starting.
 * - `late`: it ended before they were ready.
 * - `memory`: the memory limit leaves no room for them.
 * - `reference`: the reference engine is single-threaded.
 * - `unaddressed`: the instance does not know its module; see `instancesOf`.
 * - `uncloneable`: the constants cannot be sent to a thread.
 * - `unbuilt`: a worker could not build the model for another reason, given in `message`.
 * - `stuck`: a worker stopped responding.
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

/**
 * A value as JSON: ids by name (`"rm1"`), sets and bags as sorted lists, maps as objects by key.
 */
export type Json =
  | null
  | boolean
  | number
  | string
  | readonly Json[]
  | { readonly [name: string]: Json };

/** The kind of a property. `"deadlock"` is the built-in deadlock check. */
export type PropertyKind =
  | "invariant"
  | "step"
  | "witness"
  | "refinement"
  | "liveness"
  | "deadlock";

/** The outcome for one property of a spec. */
export interface PropertyResult {
  /** The kind of the property. */
  readonly kind: PropertyKind;
  /** `verified` for a witness that was reached; `incomplete` if the search ended too early. */
  readonly verdict: Verdict;
  /** Number of states on the shortest run to the violation, or to the witness. */
  readonly depth?: number;
  /** Set for the deadlock check of a spec that may stop wherever its goals are met. */
  readonly mayBeIdle?: true;
  /** Set for a refinement if no fairness of the abstract spec was checked. */
  readonly safetyOnly?: true;
  /**
   * Set for verified liveness if `within` or `allow` cut the search. A run that leaves the bounds
   * may still violate the property.
   */
  readonly boundedRunsOnly?: true;
  /**
   * Set for liveness that was proved by following runs beyond a bound, such as that of a `counter`:
   * the property holds if faults end within it.
   */
  readonly recovery?: {
    /** For each number that crosses the bound, the highest value that a recovery may need. */
    readonly highest: { readonly [number: string]: number };
    /** For each of them, its highest value within the bound. */
    readonly highestWithin: { readonly [number: string]: number };
    /** The numbers whose limit the proof rests on, if there are any. The real system must have it too. */
    readonly limits?: readonly string[];
  };
}

/** A call of an operation of a program's part, such as `me.db.select("stock", item)`. */
export interface TracedCall {
  readonly part: string;
  readonly operation: string;
  readonly args: readonly Json[];
  /** Absent if the operation returns nothing. */
  readonly result?: Json;
}

/** One step of a `Trace`. */
export interface TraceStep {
  /** The action's name; `init` for the first step. */
  readonly action: string;
  /** The arguments of the action, by parameter name. */
  readonly args: { readonly [name: string]: Json };
  /** In a program: the operations of parts that the step's effect called, in order. */
  readonly calls?: readonly TracedCall[];
  /** The state after the step. */
  readonly state: { readonly [variable: string]: Json };
  /** The spec's derived values in that state, if it declares any. */
  readonly derived?: { readonly [name: string]: Json };
  /** The error of each derived value that could not be computed, and is missing from `derived`. */
  readonly derivedErrors?: { readonly [name: string]: string };
}

/** The subexpression that makes a predicate false. */
export interface FalseSubexpression {
  /** Its source, as compiled. Absent if it is the whole predicate. */
  readonly text?: string;
  /** The expressions in it that read the state, each with its value. */
  readonly values: readonly { readonly text: string; readonly value: Json }[];
}

/** A quantifier that determined a predicate's result, with the values responsible. */
export interface QuantifierResult {
  /** The name of the domain, set or network that was quantified over. */
  readonly over: string;
  /** The quantifier that was called. */
  readonly quantifier: "every" | "some" | "filter" | "count";
  /** The source of the function that was passed to it. */
  readonly predicate: string;
  /** The result of `every` or `some`, or the number of matches of `filter` or `count`. */
  readonly result: boolean | number;
  /** The value that failed `every` or satisfied `some`, or all matches of `filter` or `count`. */
  readonly values: readonly Json[];
  /** For a failed `every`, the part of its predicate that is false. */
  readonly part?: FalseSubexpression;
}

/** A part of the state that a violated property read. */
export interface StateRead {
  /** A variable, followed by the keys of maps and the fields of records. */
  readonly path: readonly string[];
  readonly value: Json;
  /**
   * Positions in `value`: of the messages that a property looked up, or of the last rows that a
   * guard read in a long list or network.
   */
  readonly rows?: readonly number[];
  /** For a step property: whether it was read before or after the step. */
  readonly state?: "before" | "after";
}

/** A fairness assumption that would help to make a violated liveness property hold. */
export interface FairnessSuggestion {
  readonly action: string;
  readonly fairness: "weak" | "strong";
  /** The parameters for whose values the action has to be fair separately. */
  readonly by?: readonly string[];
  /** For those of `by` that are choices, such as a reply: the values that must occur. */
  readonly values?: { readonly [parameter: string]: readonly Json[] };
  /** The parameters whose other values need no fairness, so that `where` should leave them out. */
  readonly where?: readonly string[];
}

/** One fairness constraint of a refined spec. */
export interface AbstractFairnessConstraint {
  /** The name of the refined spec. */
  readonly of: string;
  readonly fairness: "weak" | "strong";
  /** Several if they are fair together. */
  readonly actions: readonly string[];
  /** The parameter values that the constraint applies to. */
  readonly args: { readonly [name: string]: Json };
}

/** A guard that is false for one choice of arguments. */
export interface FailedGuard {
  readonly args: { readonly [name: string]: Json };
  /** Absent if the guard is a single function. */
  readonly condition?: string;
  /** The source of the condition. */
  readonly text: string;
  /** The explanation of the condition, from the spec's `reasons`. */
  readonly reason?: string;
  /** The names of later conditions of the guard that are false too. */
  readonly alsoFalse?: readonly string[];
  /** The values that the condition read. */
  readonly reads?: readonly StateRead[];
}

/** A step of a refined spec that would match the offending step if its guard held. */
export interface DisabledAbstractStep extends FailedGuard {
  readonly action: string;
}

/** A step that is enabled in the loop of an infinite run, or where it stops, but is passed over. */
export interface UntakenStep {
  readonly action: string;
  readonly args: { readonly [name: string]: Json };
  /**
   * Why the run is fair all the same.
   * - `unfair`: no fairness applies to the step.
   * - `request`: it is a request, which may never come.
   * - `interrupted`: it is weakly fair, but in some state of the loop it is disabled or changes nothing.
   * - `alternative`: it shares its fairness with a step that the loop takes.
   * - `mistimed`: the loop does take it, but not in the state in which it leads to the goal.
   * - `idle`: it would change nothing.
   */
  readonly cause: "unfair" | "request" | "interrupted" | "alternative" | "mistimed" | "idle";
}

/** A step that is disabled for as long as an infinite run waits for its goal. */
export interface BlockedStep extends FailedGuard {
  readonly action: string;
  /** Set if the guard is false only because this number, which the step raises, has reached a limit. */
  readonly usedUp?: string;
}

/** A step of a loop that consumes a message, and changes nothing else. */
export interface IgnoredMessage {
  readonly action: string;
  readonly args: { readonly [name: string]: Json };
  /** The values that the step read, apart from the network. */
  readonly reads: readonly StateRead[];
}

/** Each timer is named with its delay: `worker.beat (every 100 ms)`. */
export interface OutrunTimers {
  readonly timeout: string;
  readonly timers: readonly string[];
}

/** An outcome of a step that changes nothing, and that a run may choose forever. */
export interface IdleRetry {
  readonly action: string;
  /** The arguments that say how the step turns out, and not who takes it. */
  readonly choices: { readonly [name: string]: Json };
}

/** A number, such as a term, that keeps rising beyond `faultsWithin` while a goal is missed. */
export interface RisingNumber {
  /** Its name, such as `node[].term`. */
  readonly number: string;
  /** The index of the state in which each round starts. A round ends when the number rises. */
  readonly rounds: readonly number[];
  /** Its value in each of those states. */
  readonly values: readonly number[];
  /** What ends the run: the end of its type, or an action that stops raising it at `end`. */
  readonly limit?: { readonly end: number; readonly action?: string };
  /** Set if a full network drops messages in its rounds, because no run was found without that. */
  readonly dropsMessages?: true;
  /** The first and the last step of a typical round. */
  readonly example: readonly [first: number, last: number];
  /** The actions of that round that most later rounds take. */
  readonly repeated: readonly string[];
  /** The steps of that round that refuse a message, or take only the number from it. */
  readonly refusedMessages: readonly (IgnoredMessage & { readonly step: number })[];
}

/** An action that has no message to receive for as long as an infinite run waits for its goal. */
export interface MissingMessage {
  readonly action: string;
  /** The types of message that it receives. Empty if it receives any. */
  readonly types: readonly string[];
}

/** An open goal, a message that waits in a network or a queue, or a process that is not at rest. */
export type UnfinishedWork = { readonly name: string } & (
  | { readonly kind: "goal"; readonly choice?: readonly Json[] }
  | { readonly kind: "message"; readonly message?: Json }
  | { readonly kind: "process"; readonly step: string }
);

/** The reasons why a property is violated. */
export interface ViolationExplanation {
  /** The quantifiers that determined the result. */
  readonly because: readonly QuantifierResult[];
  /** The part of the property that is false, unless it is a quantifier. */
  readonly part?: FalseSubexpression;
  /** Every value that the property read, in the order of the first read. */
  readonly reads?: readonly StateRead[];
  /** Reasons that the spec gave by `explain`. */
  readonly explanations?: readonly string[];
  /**
   * For a refinement: the abstract spec, and its states before and after the step that it does not
   * allow.
   */
  readonly abstract?: {
    readonly of: string;
    readonly before?: Json;
    readonly after: Json;
    /** Up to four of its steps that would make this change. Absent if that was not determined. */
    readonly disabled?: readonly DisabledAbstractStep[];
  };
  /**
   * For a refinement that an infinite run violates: the abstract spec's fairness constraint that
   * fails.
   */
  readonly abstractFairness?: AbstractFairnessConstraint;
  /** For liveness made by `forEach`: the values for which it is violated. */
  readonly choice?: readonly Json[];
  /** For liveness: the fairness assumption that rules out all such counterexamples, if one does. */
  readonly sufficient?: readonly FairnessSuggestion[];
  /** For liveness, if the advice has several assumptions: those that are enough together. */
  readonly together?: readonly FairnessSuggestion[];
  /** Set if bounds cut the search, so that these assumptions cover only the runs within them. */
  readonly boundedRunsOnly?: true;
  /** Set if the search had not ended, so that they cover only the runs that it had explored. */
  readonly exploredRunsOnly?: true;
  /**
   * For liveness: a `finitelyOften` for the spec with which the property would hold, and the
   * fairness that it would need as well.
   */
  readonly finitelyOften?: {
    readonly actions: readonly string[];
    readonly fairness?: readonly FairnessSuggestion[];
    /** The added actions that may be ordinary load and no faults. Ending those hides starvation. */
    readonly mayBeLoad?: readonly string[];
  };
  /** The violated properties that would all hold with these assumptions, if there are several. */
  readonly adviceCovers?: readonly string[];
  /**
   * The timeouts, recoveries and fair faults that must happen for these assumptions to work, such as
   * `lockExpires`.
   */
  readonly reliesOn?: readonly string[];
  /** Set if `reliesOn` is needed only to recover from a failure, as a resend is after a loss. */
  readonly onlyAfterFailure?: true;
  /** The actions in the loop that `finitelyOften` cannot stop: the design waits for them. */
  readonly forced?: readonly string[];
  /** The timeouts of a system that fire in the loop ahead of timers that are not shorter. */
  readonly outrunTimers?: readonly OutrunTimers[];
  /** The steps of the loop that change nothing, although another outcome of theirs would. */
  readonly retries?: readonly IdleRetry[];
  /** The steps of the loop that consume a message, and change nothing else. */
  readonly ignoredMessages?: readonly IgnoredMessage[];
  /**
   * For an infinite run: one untaken step of each action that is no fault. If a short search finds
   * that some of the design's own lead to the goal, the others are left out.
   */
  readonly neverTaken?: readonly UntakenStep[];
  /**
   * A few disabled steps that would lead to the goal if they were taken. If that search finds an
   * enabled step, these are only steps that `when: false` leaves out.
   */
  readonly blocked?: readonly BlockedStep[];
  /** If that search finds none: the actions that have no message to receive. */
  readonly missingMessages?: readonly MissingMessage[];
  /** The requests that are enabled in the state where the run stops, but may never come. */
  readonly enabledRequests?: readonly string[];
  /** If time has stopped: the actions that could let it go on, but that only a fault has made urgent. */
  readonly hurried?: readonly string[];
  /** The steps of the loop in which a full network drops a message, with a bound like `net.atMost`. */
  readonly dropped?: readonly { readonly step: number; readonly bound: string }[];
  /** The actions that the loop passes over because a full network would drop all that they send. */
  readonly crowdedOut?: readonly { readonly action: string; readonly bound: string }[];
  /** Set in a result's `fullNetworkRun`, whose loop may be impossible in a larger network. */
  readonly needsFullNetwork?: true;
  /** Set in a result's `risingRun`. */
  readonly rising?: RisingNumber;
  /**
   * For liveness: set if no fairness of the protocol's actions makes the property hold. The trace
   * is then fair even if each of them, apart from faults, timeouts and requests, is strongly fair
   * for each choice of its arguments.
   */
  readonly fullyFair?: true;
  /** For a deadlock of a spec that may stop where it is idle: what keeps this state from being so. */
  readonly unfinished?: readonly UnfinishedWork[];
  /** For a deadlock in an idle state: the actions that other runs repeat forever, and this one never can. */
  readonly refusedWork?: readonly string[];
  /** For a deadlock: the faults and the steps of the environment that are still enabled. */
  readonly environment?: readonly {
    readonly action: string;
    readonly args: { readonly [name: string]: Json };
  }[];
  /** For a deadlock, or a liveness trace that gets stuck: why the actions are disabled. */
  readonly refused?: readonly DisabledAction[];
  /**
   * For a trace that ends where a goal can no longer be reached: what each process does forever in
   * one way that the run can go on. It is empty if that would take too long to work out.
   */
  readonly waiting?: readonly Wait[];
  /** If something could not be evaluated: the error. */
  readonly error?: string;
}

/** The endless behavior of a process in a stuck run, or of an action that belongs to none. */
export interface Wait {
  /** The kind of process, in a `program`. */
  readonly process?: string;
  /** The id of the process, or the argument that the action's `by` names. */
  readonly id?: Json;
  /** The actions that it repeats, or the one at which it is blocked. */
  readonly actions: readonly string[];
  /** If it is blocked: the source of the false condition, as compiled. */
  readonly guard?: string;
  /** The values that it reads there, and that never change again. */
  readonly reads: readonly StateRead[];
}

/** Why an action is disabled in a deadlocked state. */
export interface DisabledAction {
  readonly action: string;
  /** The named condition that is false. */
  readonly condition?: string;
  /** The source of the guard or condition, as compiled. */
  readonly text?: string;
  /** The number of choices of arguments that this applies to; 0 if no arguments were available. */
  readonly choices: number;
}

/** A run of a spec, usually a counterexample. It can be saved as JSON and replayed. */
export interface Trace {
  /** The version of this format. */
  readonly schema: 1;
  /** The instance's full name, such as `two-phase-commit/3`. */
  readonly target: string;
  /** The URL of the module that exports the instance, if it was made by `instancesOf`. */
  readonly module?: string;
  /**
   * In a saved trace: the same module as a path relative to the file, since folders are moved and
   * cloned.
   */
  readonly path?: string;
  /** The name of the mutant, if the instance is one. */
  readonly mutant?: string;
  /** The constants of the instance. */
  readonly constants: Json;
  /** The verdict that this run shows. */
  readonly verdict: Verdict;
  /** The name of the violated property. */
  readonly property?: string;
  /** The kind of the violated property. */
  readonly kind?: PropertyKind;
  /** An explanation of the violation. */
  readonly why?: ViolationExplanation;
  /** The steps in order, starting with the initial state. */
  readonly steps: readonly TraceStep[];
  /** For an infinite run: the index of the state to which the last step loops back. */
  readonly loop?: number;
  /** Set if the run may take a `counter` beyond its bound, up to 100. */
  readonly beyondCounters?: true;
  /** The size that the search gave the networks, if it is not the declared one. A replay uses it too. */
  readonly room?: NetworkRoom;
}

/** The size that a search gives the networks that have room for every message. */
export interface NetworkRoom {
  /** Each holds this many messages, or its own `atMost` if that is more. */
  readonly size: number;
  /** A further message ends the search, is lost, or has its step cut off. */
  readonly whenFull: "overflow" | "lose" | "cut";
  /** Set if the counters, lists and opaque values of a system have more room too, as in its last random runs. */
  readonly isWide?: true;
  /** With `isWide`, how many keys its tables have, if the runs have filled them. */
  readonly keys?: number;
  /** With `isWide`, the large numbers of its handlers that requests also pass as arguments. */
  readonly amounts?: readonly number[];
  /** With `isWide`, the limits of its handlers that were lowered, such as `{ 100000: 12 }`. */
  readonly limits?: { readonly [written: number]: number };
}

/** What the random runs beyond the bounds of the counters have covered. */
export interface RaisedCounters {
  /** The number of runs. */
  readonly runs: number;
  /** The runs in which a step was cut off, because it outgrew a range, a list, a map or a network. */
  readonly cutRuns: number;
  /** The highest value that each counter has reached. */
  readonly highest: { readonly [counter: string]: number };
}

/**
 * Coverage of a successful check: the parts of the spec that it did not exercise, and the depth of
 * each witness.
 */
export interface SpecCoverage {
  /** Actions that were not taken in any state. */
  readonly actionsNeverTaken: readonly string[];
  /** Guards (`action`) and conditions (`action.condition`) that were evaluated but never false. */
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
export type StopReason = "states" | "memory" | "time" | "interrupted";

/** The outcome of partial order reduction. */
export interface ReductionReport {
  /**
   * The number of enabled steps that were skipped. If it is not 0, the counts describe the reduced
   * search, and traces may not be the shortest.
   */
  readonly skipped: number;
  /** Why the reduction was not applied. */
  readonly unused?: string;
}

/** How a search used its checkpoint folder. */
export interface CheckpointReport {
  /** The number of stored states that the search resumed from. */
  readonly from?: number;
  /**
   * How many of them come from a checkpoint of format 1, which cannot show whether helpers or
   * constants were edited since.
   */
  readonly uncheckedStates?: number;
  /**
   * How many of them must be audited before a `verified`, because an earlier release wrote them or
   * properties were added. While an edited spec is audited, only the audited steps are counted.
   */
  readonly unauditedStates?: number;
  /** Why the search started from the beginning, although there was a checkpoint. */
  readonly restarted?: string;
  /**
   * After a restart that has not caught up: the number of states in the earlier checkpoint, which
   * is still in the folder.
   */
  readonly staleStates?: number;
  /** Why no later search can resume from this one. */
  readonly notResumable?: string;
  /** Why the last checkpoint could not be written. */
  readonly failure?: string;
}

/** A check that an option or a limit turned off. */
export interface SkippedCheck {
  /** Which check it is. Later releases may add names. */
  readonly check:
    | "properties"
    | "deadlock"
    | "witnesses"
    | "expect"
    | "finish"
    | "program"
    | "coverage"
    | "second-opinion"
    | "source"
    | "audit"
    | "livelock"
    | "random-runs"
    | "network";
  /** For people to read: what was left out, why, and how to have it checked. */
  readonly message: string;
}

/** How much one part of the state multiplies the number of states. The numbers are estimates. */
export interface GrowthFactor {
  /** A variable or a field, such as `worker.tries`. It stands for all keys of a map together. */
  readonly of: string;
  /** A process consists of its position and its locals. */
  readonly kind: "variable" | "local" | "process";
  /** The states, divided by those that are left if this part is ignored. */
  readonly factor: number;
  /** The number of distinct values that it has in them. */
  readonly values: number;
}

/** The factors that multiply the states of a search. */
export interface GrowthReport {
  /** The number of states that were measured. They are the first that the search found. */
  readonly states: number;
  /** Set if these are merged states, because merging did not finish. They have no messages. */
  readonly isMerged?: true;
  /** Set if the states within `faultsWithin` are complete, and the proof of recovery is not. There are then no factors. */
  readonly isRecoveryUnfinished?: true;
  /** The largest factors, in descending order. */
  readonly factors: readonly GrowthFactor[];
  /** For people to read: what to try. */
  readonly advice: readonly string[];
}

/** What a search with merged messages has decided. */
export interface MergedReport {
  /** The number of merged states. Each stands for all real states that differ only in their networks. */
  readonly states: number;
  /** The properties that it has proved, and `"deadlock"` if there is none. The exact search decided the rest. */
  readonly holds: readonly string[];
  /** For people to read: why each remaining property, or other check, was not decided. */
  readonly undecided: { readonly [name: string]: string };
  /** False if a limit or a budget has stopped it, so that a longer search may decide more. */
  readonly isFinished: boolean;
  /** Set if its proofs would also hold with a larger `atMost` of the networks. */
  readonly coversAnyCapacity?: true;
  /** Set if it has shown that from every state, some run finishes, or else gets to a bound. */
  readonly finishing?: "proved" | "atBound";
  /** Describes a real run that spends all its tries without finishing, if it has found one. */
  readonly vainTries?: string;
  /** Set if it has shown that a spec which may be idle refuses no requests that could come forever. */
  readonly refusesNoWork?: true;
  /** Set if the spec has no network, so that its merged states are its real ones. */
  readonly hasNoNetwork?: true;
  /** The undecided liveness properties that it would prove if these networks had `assumeRoom`. */
  readonly withRoom?: { readonly holds: readonly string[]; readonly networks: readonly string[] };
  /** The `leadsTo` properties that it has proved, but whose premise holds in no state. */
  readonly premisesNeverHeld?: readonly string[];
  /** If it was stopped: the undecided liveness properties that it has proved under a lower bound than `faultsWithin`. */
  readonly lowerBounds?: readonly LowerBound[];
  /** If it was stopped, and has proved nothing under a lower bound: the one that it was checking. */
  readonly unfinishedBound?: LowerBound["through"];
}

/** How far the check of one liveness property has got. This is no pass. */
export interface LowerBound {
  readonly property: string;
  /** It holds if faults end while each of these numbers, such as `node[].term`, is at most this value. */
  readonly through: { readonly [number: string]: number };
  /** The next bound, which was not finished. */
  readonly unfinished: LowerBound["through"];
}

/** What the merged search of an instance with `faultsWithin` is doing, and what it has found. */
export interface RecoveryProgress {
  /** The merged states within the bound. */
  readonly states: number;
  /** The property whose recovery is being proved, and the merged states beyond the bound so far. */
  readonly proof?: { readonly property: string; readonly states: number };
  /** The lower bound that is being checked beside the declared one. */
  readonly lowerBound?: LowerBound["through"];
  /** Present once the check is long. */
  readonly found?: {
    readonly holds: readonly string[];
    /** The properties that a merged state may break, although no real run has done so yet. */
    readonly suspected: readonly string[];
    readonly lowerBounds: readonly LowerBound[];
    /** Real runs in which a term keeps rising. The check goes on after them. */
    readonly risingRuns: readonly Trace[];
  };
}

/** The result of `check`. */
export interface Result {
  /** The version of this format. */
  readonly schema: 1;
  /** The overall outcome. */
  readonly verdict: Verdict;
  /** The verdict that the instance expects. */
  readonly expected: Verdict;
  /** The instance's full name, such as `two-phase-commit/3`. */
  readonly target: string;
  /** The name of the mutant, if the instance is one. */
  readonly mutant?: string;
  /**
   * The engine whose search the counts describe. With the default, `"auto"`, it is `"compiled"`, or
   * `"merged"` if merging has decided the check before the exact search was complete.
   */
  readonly engine: "compiled" | "reference" | "symbolic" | "merged";
  /** If merging has ended the exact search of `"auto"`: the states that this had found by then. */
  readonly exactSearchStates?: number;
  /** The size that the search gave the networks, if it is not the declared one. */
  readonly room?: NetworkRoom;
  /**
   * Present with the merged engine, and if it has run beside an exact search that left something open.
   * The counts below are always those of `engine`.
   */
  readonly merged?: MergedReport;
  /** Set if one of these searches found the violation, so that its trace may not be the shortest. */
  readonly foundWith?: "mergedMessages" | "deepStates";
  /** Set if the random runs of the default engine found it. The trace may not be the shortest either. */
  readonly foundByRandomRuns?: true;
  /** Set if random runs have gone beyond the bounds of the counters, and found nothing. */
  readonly raisedCounters?: RaisedCounters;
  /** Present if symmetry reduction was used. */
  readonly symmetric?: {
    /** The names of the id domains that were permuted. */
    readonly ids: readonly string[];
    /** The time that it takes to find the representative of one generated state. */
    readonly microseconds?: number;
    /**
     * Properties and actions whose symmetry was only tested on samples. The verdict assumes that
     * they are symmetric.
     */
    readonly sampled?: readonly string[];
  };
  /** Present if partial order reduction was requested. */
  readonly partialOrder?: ReductionReport;
  /** Present if several threads were requested. */
  readonly workers?: {
    /** The number of threads requested. */
    readonly asked: number;
    /** The number of threads that searched, including the main thread. */
    readonly used: number;
    /** Why only one thread was used. */
    readonly alone?: SingleThreadReason;
  };
  /** With `profile`: the size in bytes of a packed state, and of each variable alone. */
  readonly width?: { readonly bytes: number; readonly variables: Readonly<Record<string, number>> };
  /** With `profile`: the actions and properties that took longest, measured on the main thread. */
  readonly profile?: readonly {
    /** The name of an action, or of a property with its spec. */
    readonly of: string;
    /** The time spent in it, including the proofs and cross-checks of its paths. */
    readonly seconds: number;
    /** The number of paths in its memoized decision tree. Each costs about 50 microseconds. */
    readonly ways: number;
    /** False if it has no memo, and so ran in every state, or if it was inlined. */
    readonly remembered: boolean;
    /** The size of its decision diagrams, if its guard or the property was translated into some. */
    readonly diagramNodes?: number;
    /** For people to read: why it has no diagrams, although it has many paths. */
    readonly whyNotTranslated?: string;
    /** For people to read: why it has no memo, unless it just reads too much of the state. */
    readonly whyNotMemoized?: string;
    /** For people to read: how to write it so that it has fewer paths. */
    readonly memoAdvice?: string;
    /** How often it ran as inlined code, which is generated from its source, instead of a memo. */
    readonly inlinedRuns?: number;
    /** For people to read: why it was not inlined, although its memo did not pay. */
    readonly whyNotInlined?: string;
  }[];
  /** With `profile`: the seconds of the main thread by kind of work. They add up to `seconds`. */
  readonly time?: {
    /** Looking up memos and storing states, and everything that is not listed here. */
    readonly search: number;
    /** Tracing and auditing the paths of actions and properties, and translating or inlining some. */
    readonly learning: number;
    /** Running the actions and properties that are not memoized. It is estimated from samples. */
    readonly directRuns: number;
    /** Running the actions and properties that are inlined. It is estimated from samples. */
    readonly inlinedRuns: number;
    /** Comparing steps with the reference engine. */
    readonly crossChecks: number;
    /** Proving that actions and properties are symmetric. */
    readonly symmetryProofs: number;
    /** Finding the representatives of states under symmetry. It is estimated from samples. */
    readonly representatives: number;
    /** Proving a partial order reduction sound. */
    readonly reductionProof: number;
    /** Checking liveness properties. */
    readonly liveness: number;
  };
  /** With `profile`, or if a large search of the compiled or the merged engine ends early. */
  readonly growth?: GrowthReport;
  /** For people to read: a `resetAt` that would save a third of over a million states. Absent with `growth`. */
  readonly resetAdvice?: string;
  /** Present if a checkpoint folder was given. */
  readonly checkpoint?: CheckpointReport;
  /** The number of distinct states. With the merged engine, these are merged states. */
  readonly states: number;
  /** The number of states generated, including initial states and duplicates. */
  readonly generated: number;
  /** `states` in decimal digits, if it is above 2^53 and therefore rounded. */
  readonly exactStates?: string;
  /** The same for `generated`. */
  readonly exactGenerated?: string;
  /**
   * The number of breadth-first levels. The initial states are level 1. It is 0 if the symbolic
   * engine found the states without going through all levels, and with the merged engine.
   */
  readonly depth: number;
  /** The number of steps cut off by each bound. */
  readonly cut: { readonly [bound: string]: number };
  /** For a spec with counters, the name of their bound in `cut` and in messages, such as `attempt = 3`. */
  readonly faultBound?: string;
  /** The duration of the search. */
  readonly seconds: number;
  /** Distinct states found per second. */
  readonly statesPerSecond: number;
  /** States generated per second. */
  readonly generatedPerSecond: number;
  /** Memory used per distinct state. On a cluster, these are bytes on disk. */
  readonly bytesPerState: number;
  /** The outcome for each property, by name. */
  readonly properties: { readonly [name: string]: PropertyResult };
  /** How often each action was taken. */
  readonly actions: { readonly [name: string]: number };
  /** Coverage of a successful check. The symbolic engine does not measure it. */
  readonly strength?: SpecCoverage;
  /** What the verdict rests on, as sentences. Each follows from what the spec and its instance declare. */
  readonly assumptions?: readonly string[];
  /** The checks that an option or a limit turned off. The verdict says nothing about them. */
  readonly skipped?: readonly SkippedCheck[];
  /**
   * Code that does not do what it says, such as a write that never reaches the state, as
   * `file:line: text`. The verdict is then `error`, unless there is an unexpected counterexample.
   */
  readonly mistakes?: readonly string[];
  /** Code that may be a mistake, but may well be right, as `file:line: text`. */
  readonly warnings?: readonly string[];
  /**
   * Set if `quorate check` left the audits of an unmodified built-in spec to Quorate's own tests.
   * The search is exhaustive all the same. The function `check` always audits.
   */
  readonly auditsSkipped?: true;
  /** The counterexamples. See the options `all` and `keepGoing` for more than one. */
  readonly violations: readonly Trace[];
  /** A shortest run to each witness that the option `properties` names, if the search reached it. */
  readonly witnessRuns?: readonly Trace[];
  /**
   * For an incomplete result: a loop that violates a liveness property, but in which a full network
   * drops messages. No loop without such drops was found, so the property is not decided.
   */
  readonly fullNetworkRun?: Trace;
  /**
   * For an incomplete result with `faultsWithin`: a real run in which a number keeps rising after the
   * faults have ended, and a goal is missed. It may be a livelock, or only need a wider type.
   */
  readonly risingRun?: Trace;
  /** The limit or signal that ended the search early. */
  readonly stoppedBy?: StopReason;
  /** After an early end: the number of states among which no liveness property is violated. */
  readonly livenessStates?: number;
  /** With `hash`: a hash of the set of all states, which is the same for every engine. */
  readonly stateHash?: string;
  /** The error, or the reason why the search is incomplete. */
  readonly message?: string;
  /** The differences from the instance's `expect`. */
  readonly mismatches: readonly Mismatch[];
}

/** A difference between a result and the instance's `expect`. */
export type Mismatch =
  | {
      readonly what: "states" | "generated" | "depth";
      readonly expected: number;
      readonly found: number;
    }
  | { readonly what: "breaks"; readonly expected: string; readonly found: string };

/** The progress of a running search, as passed to `onProgress`. */
export interface Progress {
  /** The number of distinct states so far. */
  readonly states: number;
  /** The number of states generated so far, including duplicates. */
  readonly generated: number;
  /** The deepest breadth-first level so far. */
  readonly depth: number;
  /** The number of states that have not been expanded yet. */
  readonly queue: number;
  /** The size of the current level divided by the size of the previous one. */
  readonly growth?: number;
  /** With the symbolic engine: the number of nodes in its decision diagrams. */
  readonly nodes?: number;
  /** The number of states from a checkpoint that have yet to be audited. */
  readonly unauditedStates?: number;
  /** The action or property that has taken most of the time of a long search, if one has. */
  readonly bottleneck?: {
    /** Its name, as in a profile. */
    readonly of: string;
    /** Its share of the time, from 0.5 to 1. */
    readonly share: number;
  };
  /** Present once a search with merged messages, beside this one, has proved a property. */
  readonly merged?: MergedReport;
  /** Present while the merged search of an instance with `faultsWithin` has its turn. */
  readonly recovery?: RecoveryProgress;
  /** The time since the search started. */
  readonly seconds: number;
}

/**
 * Resource limits. A search that reaches one stops, and is `incomplete` unless it found a
 * violation. After a limit of states or memory, a proof with merged messages can still give a pass.
 */
export interface Limits {
  /** The maximum number of distinct states. */
  readonly states?: number;
  /** Memory that the search may allocate, in MiB. */
  readonly memory?: number;
  /** The maximum duration of the search. */
  readonly seconds?: number;
}

/** Options for a search that is distributed over `quorate worker` processes. */
export interface ClusterOptions {
  /** The Redis server that distributes the jobs: `redis://HOST:PORT`. */
  readonly redis: string;
  /** The folder for the states, which all machines share. */
  readonly store: string;
  /** Called with a line of text when the search is waiting for a worker or for Redis. */
  readonly onNotice?: (line: string) => void;
}

/** The options of `check`. */
export interface CheckOptions extends Limits {
  /**
   * The engine to use.
   * - `"auto"` is the default. A long exact search shares its time with one that merges messages, and
   *   the check ends once they have decided everything. Random runs get a small share.
   * - `"compiled"` and `"merged"` are each of those alone.
   * - `"symbolic"` reaches far larger instances of some specs, but checks no liveness or refinement.
   * - `"reference"` is simpler and much slower.
   */
  readonly engine?: "auto" | "compiled" | "reference" | "symbolic" | "merged";
  /**
   * Check only these properties. Deadlock is then checked only if it is named, too. Naming a witness
   * also returns the run that reaches it, in `witnessRuns`.
   */
  readonly properties?: readonly string[];
  /** Return a trace for every property that is violated at the depth of the first violation. */
  readonly all?: boolean;
  /** Continue after a violation until every property is decided. Traces are still the shortest. */
  readonly keepGoing?: boolean;
  /**
   * Whether the reference engine must confirm a `verified`: by a second search of up to 25,000
   * transitions, and beyond that on samples. It does by default.
   */
  readonly secondOpinion?: boolean;
  /** Compute `stateHash`, to compare the state spaces of two searches. */
  readonly hash?: boolean;
  /** Treat states that differ only by swapping symmetric ids as one. */
  readonly symmetry?: boolean;
  /**
   * Use partial order reduction: take provably independent steps in only one order. Traces may then
   * not be the shortest.
   */
  readonly partialOrder?: boolean;
  /** Search with up to this many threads, and one more for merged messages. The result is the same. */
  readonly workers?: number;
  /**
   * Compress stored states losslessly. This needs less memory, but is slower and works
   * with one worker only.
   */
  readonly compress?: boolean;
  /** Report which actions and properties took longest, and why. */
  readonly profile?: boolean;
  /** Save the search to this folder periodically, and resume from a checkpoint that is there. */
  readonly checkpoint?: string;
  /**
   * Distribute the search over `quorate worker` processes, with the states on disk. The result is
   * the same. Liveness is not supported.
   */
  readonly cluster?: ClusterOptions;
  /** Stops the search when it is aborted. */
  readonly signal?: AbortSignal;
  /** Called periodically during the search. */
  readonly onProgress?: (progress: Progress) => void;
}
