// What the coordinator and the workers tell each other through Redis. All of it is JSON; states travel through the store.

import type { PropertyKind } from "../../result.ts";
import type { SearchCoverage } from "../../search/search.ts";

/**
 * The id of a state is the number of the batch that found it first, times this, plus its place among that batch's successors.
 * So the ids of one depth are in the order in which a single thread finds the states.
 */
export const IDS_PER_BATCH = 2 ** 32;

/** States are divided into so many buckets by a hash. Equal states are in the same bucket. */
export const BUCKETS = 1_024;

/** From the first number up to, and without, the second. */
export type HalfOpenRange = readonly [from: number, to: number];

/** Parquet files in the folder of a search, and how many rows a job must find in them. */
export interface JobInput {
  readonly files: readonly string[];
  readonly rows: number;
}

/** Takes all steps from a batch of states of one depth, and writes down their successors. */
export interface ExpandJob {
  readonly kind: "expand";
  readonly depth: number;
  readonly batch: number;
  readonly states: JobInput;
  readonly ids: HalfOpenRange;
  /** Of each witness, whether an earlier depth has reached it. */
  readonly witnessed: readonly boolean[];
}

/** Keeps those successors in some buckets that no earlier depth has. */
export interface MergeJob {
  readonly kind: "merge";
  readonly depth: number;
  readonly buckets: HalfOpenRange;
  readonly successors: JobInput;
  readonly known: JobInput;
  /** The new states are counted in blocks of so many ids. */
  readonly block: number;
}

export type Job = ExpandJob | MergeJob;

/** The end of a run: the id of a state that was expanded, or -1, and the words of one more state, if there is one. */
export interface TraceEnd {
  readonly id: number;
  readonly last?: readonly number[];
}

/** What a batch has counted and found. */
export interface BatchReport {
  readonly generated: number;
  readonly taken: Readonly<Record<string, number>>;
  readonly cut: Readonly<Record<string, number>>;
  /** The first violation of each property, in the order in which they are told; and the first state of each witness. */
  readonly found: readonly (TraceEnd & {
    readonly kind: PropertyKind;
    readonly property: string;
  })[];
  readonly coverage?: SearchCoverage;
  /** Guards and conditions that were false somewhere. */
  readonly falsified: readonly string[];
  readonly sampled: readonly string[];
  /** The spec is wrong. The batch ended there. */
  readonly failure?: TraceEnd & { readonly message: string };
}

export interface WrittenFile {
  readonly file: string;
  /** Rows in each bucket that has any. */
  readonly buckets: readonly (readonly [bucket: number, rows: number])[];
}

export interface ExpandResult extends WrittenFile {
  readonly report: BatchReport;
}

export interface MergeResult extends WrittenFile {
  readonly bytes: number;
  readonly blocks: readonly (readonly [block: number, rows: number])[];
}

export type JobResult<J extends Job> = J extends ExpandJob ? ExpandResult : MergeResult;

/** Has jobs done, each at least once, and gives one answer for each, in their order. */
export type Dispatch = <J extends Job>(jobs: readonly J[]) => Promise<JobResult<J>[]>;

/** States in memory: their words, one state behind the other, and an id for each. */
export interface StateBatch {
  readonly words: Int32Array;
  readonly ids: Float64Array;
}

/** The distinct successors of a batch, each with the id of its first parent. */
export interface SuccessorBatch {
  readonly words: Int32Array;
  readonly parents: Float64Array;
  readonly report: BatchReport;
}
