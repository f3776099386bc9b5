// What a search is to whoever runs it, whichever engine does the work.

import type { SpecError } from "../../specs/language/spec-error.ts";
import type { Arguments } from "../model/definition/model.ts";
import type { PlainState } from "../model/state/plain-state.ts";
import type { PropertyKind, SingleThreadReason, Why } from "../result.ts";
import type { LivenessTable } from "./liveness-table.ts";
import type { GraphBuilder } from "./state-graph.ts";

/** A violation as it was found: the states on a shortest run to it, from an initial state on. */
export interface Finding {
  readonly kind: PropertyKind;
  readonly property: string;
  /** States on the run. */
  readonly depth: number;
  /** The run; of a step's violation its last two states are the step; a lasso comes back to where its loop begins. */
  run(): PlainState[];
  /** Of a liveness property: the state from which on the run goes round, for ever; the last one where it stays. */
  readonly loop?: number;
  /** Of a liveness property: whether this may be the action that leads to the state of that number on the run. */
  readonly isTaken?: (step: number, action: number, args: Arguments) => boolean;
  /** Of a liveness property made by `forEach`: the values for which it is broken. */
  readonly choice?: NonNullable<Why["choice"]>;
  /** Of a refinement that is broken by an infinite run: the fairness of the abstract spec that the run lacks. */
  readonly abstractFairness?: NonNullable<Why["abstractFairness"]>;
  /** Of a liveness property: each would rule out all such runs. */
  readonly sufficient?: NonNullable<Why["sufficient"]>;
  /** Where none does: these would together. */
  readonly together?: NonNullable<Why["together"]>;
}

/** What was never exercised, so far. */
export interface SearchCoverage {
  readonly guardsAlwaysTrue: readonly string[];
  readonly variablesNeverChanged: readonly string[];
  readonly valuesNeverSeen: readonly string[];
  readonly mappingsNeverChanged: readonly string[];
  readonly premisesNeverHeld: readonly string[];
}

/** What an action or a property took, and in how many ways it was learnt to behave. */
export interface Cost {
  readonly of: string;
  readonly milliseconds: number;
  readonly learnt: number;
  /** Whether what it did was remembered throughout. */
  readonly isRemembered: boolean;
}

/** As what fairness sees a step of an action, given by its index. */
export type StepLabeler = (action: number, args: Arguments) => number;

/**
 * A breadth-first search that runs in slices. After a violation it finishes the depth being expanded and stops. It throws a
 * SpecError when the spec is wrong; its counts then still stand.
 */
export interface Search {
  readonly engine: "compiled" | "reference";
  /** Goes on for about so many milliseconds; at most `states` are stored. After "broken" it must be resumed. */
  advance(
    milliseconds: number,
    limits: { readonly states: number; readonly bytes: number },
  ): "more" | "exhausted" | "violated" | "states" | "memory" | "broken";
  /** After a violation: goes on with the next depth, until another property is violated. */
  continueAfterViolation(): void;
  readonly states: number;
  readonly generated: number;
  /** States on the longest shortest run so far. */
  readonly depth: number;
  readonly queue: number;
  readonly bytes: number;
  readonly cut: Readonly<Record<string, number>>;
  readonly taken: Readonly<Record<string, number>>;
  /** In the order of the contract: by depth, then as declared. */
  readonly findings: readonly Finding[];
  /** States on the shortest run to each witness that was reached, and that run. */
  readonly witnessed: ReadonlyMap<string, { readonly depth: number; run(): PlainState[] }>;
  /** Where it threw: a run to the state that was being expanded, or to the initial state that was refused. */
  readonly failure?: { run(): PlainState[] } | undefined;
  /** Of a search up to symmetry: the microseconds that it takes to find the representative of a state. */
  readonly perRepresentative?: number | undefined;
  /** Of a search up to symmetry: properties and actions that were seen to treat ids alike on samples only; of all others it is certain. */
  readonly sampled?: readonly string[];
  /** Of a search that was given other threads: how many have searched, and why it was this one alone. */
  readonly threads?: { readonly threads: number; readonly alone?: SingleThreadReason } | undefined;
  /** Goes on from where the last slice began, which was ended in its midst. */
  recover(): void;
  /** What to say when it did not come back from a slice; it is over then, and `failure` leads to where it was. */
  explainTimeout(error: Error): SpecError;
  /** How many times as many states the depth at hand has as the one before. */
  readonly growth?: number | undefined;
  /** Between two slices: what another process needs to go on from here, once there is something. */
  checkpoint?(): Checkpoint | undefined;
  /** Names a difference that shows the checkpoint to be of another search. Finding none does not prove the spec unchanged. */
  findDifference?(checkpoint: Checkpoint): string | undefined;
  /** Before the first slice: resumes from a checkpoint of the same search. */
  restoreCheckpoint?(checkpoint: Checkpoint): void;
  /** What the actions and properties took in this thread, where that is known. */
  costs?(): readonly Cost[];
  width?(): { readonly bytes: number; readonly variables: Readonly<Record<string, number>> };
  /** How many states this thread has expanded in WebAssembly. */
  batched?(): number;
  coverage(): SearchCoverage;
  /** Every state that was stored. */
  stored(): Iterable<PlainState>;
  /**
   * Of a search that is exhausted and has cut nothing: puts all states into the graph, each with its steps, and pauses now and
   * then. States go by their place among those stored.
   */
  buildGraph(labelOf: StepLabeler): Generator<GraphBuilder, GraphBuilder>;
  /** What each stored state says of each liveness property. */
  evaluateLiveness(): readonly LivenessTable[];
  stateAt(index: number): PlainState;
  /** Lets go of other threads, if there are any. The search is then over. */
  end?(): Promise<void>;
}

/** What a verdict is made of. A search whose states are not in memory can tell this, too. */
export interface SearchSummary
  extends Pick<
      Search,
      "engine" | "states" | "generated" | "depth" | "queue" | "growth" | "bytes" | "cut" | "taken"
    >,
    Pick<
      Search,
      "findings" | "witnessed" | "failure" | "perRepresentative" | "sampled" | "coverage"
    >,
    Partial<Pick<Search, "stored">> {
  stateAt(first: 0): PlainState;
}

/** What another process needs to go on with a search: the stored states in their order, and how far it was. */
export interface Checkpoint {
  readonly states: number;
  /** The place of a state's parent, or -1, and the state's words: so many integers for each. */
  readonly width: number;
  /** Of the states from one place on, before another. */
  rows(from: number, to: number): Int32Array;
  /** What it is a search of, by what each part is called. */
  readonly of: Readonly<Record<string, string>>;
  /** The rest; can be written as JSON. */
  readonly progress: unknown;
}
