import { SpecError } from "../../../../specs/language/spec-error.ts";
import type { Model } from "../../../model/definition/model.ts";
import type { SharedTable } from "../kernel/window-kernel.ts";
import type { ControlBlock, Phase } from "./control-block.ts";

// The other threads of a search, as it sees them. What they are made of is for others to say.

/** What went wrong where a thread expanded states, up to this one. */
export interface ExpansionError {
  readonly state: number;
  readonly error: unknown;
}

/** What a thread says of the model that it has built, or why it could not. */
export type BuildResult = { readonly fingerprint: string } | { readonly failed: string };

/** What a thread needs to take part. */
export interface JoinRequest {
  readonly block: ControlBlock;
  readonly memory: SharedTable;
  /** What all threads make of these states must be the same. */
  readonly probeStates: readonly number[];
  /** States before this one are expanded, and may be again for practice. */
  readonly expanded: number;
  readonly warmUp: WarmUpBudget;
}

/** Milliseconds that a thread practises: at least so many, and at most so many while it is mostly warming up. */
export interface WarmUpBudget {
  readonly minMs: number;
  readonly maxMs: number;
}

/** A thread has ended before the search did. */
export class WorkerLost extends SpecError {}

/** A thread has not come back from what it was asked to do. What it met the search will meet, too, and tell of. */
export class WorkerStuck extends SpecError {}

/** A search has so many crews one after another, at most. */
export const MAX_POOLS = 3;

export interface WorkerPool {
  /** Threads beside the search's own. */
  readonly workerCount: number;
  /** When to begin, and how large a share is. */
  readonly tuning: PoolTuning;
  /** Has the threads made. Nothing is waited for. */
  start(): void;
  /** What each has built, once all have; undefined before. Throws when one has ended. */
  pollBuilds(): readonly BuildResult[] | undefined;
  /** Hands over what is shared. They practise, and wait for their first duty then. */
  join(invitation: JoinRequest): void;
  /** What they made of the states that were rehearsed, once all have; throws likewise. */
  pollProbes(): readonly (readonly number[])[] | undefined;
  /** The state table was replaced: tells them before their next duty. */
  sendMemory(memory: SharedTable): void;
  startPhase(duty: Phase): void;
  /** Whether all are through, waited for until that time; throws when one has ended. */
  waitForPhase(until: number): boolean;
  /** What went wrong since it was asked last. */
  takeErrors(): readonly ExpansionError[];
  /** Of a search up to symmetry: what they checked on samples only. */
  sampled(): readonly string[];
  end(): Promise<void>;
  /** Others in their place, not yet begun. */
  createReplacement(): WorkerPool;
}

export interface PoolTuning {
  /** The threads are made no sooner than so many states wait to be expanded and so many milliseconds were spent on more than warming up. */
  readonly minQueue: number;
  readonly minSteadyMs: number;
  /** With so many waiting they are made at once: many more states follow, and the threads learn the spec while the search does. */
  readonly longQueue: number;
  /** The same for a shorter queue that still grows after so many milliseconds: such a search mostly takes several times as long. */
  readonly growingQueue: number;
  readonly growingMs: number;
  /**
   * Milliseconds that the search loses by having them made, and for each that it took itself to warm up: until they are fast as
   * well, they compete with it for memory and for whoever optimises code.
   */
  readonly startCostMs: number;
  readonly warmUpCostFactor: number;
  /** Milliseconds more where the spec is TypeScript, which each of them has to be taught first. */
  readonly loaderCostMs: number;
  /**
   * The cost must not be more than it is worth: so much of what the states to come would take one thread, and so much of the time
   * spent, so that a search that ends right after is not slower by more than that.
   */
  readonly shareOfRemaining: number;
  readonly shareOfElapsed: number;
  /** States left at a depth that are worth a window. */
  readonly minWindow: number;
  readonly statesPerChunk: number;
  /** States of the first window, or fewer where they would take too long. */
  readonly firstWindow: number;
  /** Windows take between so many milliseconds: much longer than threads need to find together, and not so long that progress seems to stall. */
  readonly minWindowMs: number;
  readonly maxWindowMs: number;
  readonly minWarmUpMs: number;
  /** At most so many candidates of each thread wait to be stored; fewer where states are wide. */
  readonly maxCandidates: number;
}
export const DEFAULT_POOL_TUNING: PoolTuning = {
  minQueue: 8_192,
  minSteadyMs: 2_000,
  longQueue: 300_000,
  growingQueue: 100_000,
  growingMs: 1_000,
  startCostMs: 200,
  warmUpCostFactor: 2,
  loaderCostMs: 450,
  shareOfRemaining: 0.3,
  shareOfElapsed: 0.1,
  minWindow: 2_048,
  statesPerChunk: 256,
  firstWindow: 8_192,
  minWindowMs: 150,
  maxWindowMs: 400,
  minWarmUpMs: 100,
  maxCandidates: 2 ** 19,
};

/** Threads that were to search one model have come by several. */
export const createModelMismatchError = ({ target }: Model): SpecError =>
  new SpecError(
    `${target}: a worker that imported it once more came by another model. A module must give the same instances each time that it is imported, and a recipe must do the same in every thread.`,
  );
