// What the coordinator and the workers tell each other through Redis. All of it is JSON; states travel through the store.

import type { PropertyKind } from "../../result.ts";
import type { Coverage } from "../../search/search.ts";

/**
 * The id of a state is the number of the batch that found it first, times this, plus its place among that batch's successors.
 * So the ids of one depth are in the order in which a single thread finds the states.
 */
export const IDS_PER_BATCH = 2 ** 32;

/** States are divided into so many buckets by a hash. Equal states are in the same bucket. */
export const BUCKETS = 1_024;

/** From the first number up to, and without, the second. */
export type Range = readonly [from: number, to: number];

/** Parquet files in the folder of a search, and how many rows a job must find in them. */
export interface Input {
  readonly files: readonly string[];
  readonly rows: number;
}

/** Takes all steps from a batch of states of one depth, and writes down their successors. */
export interface Expand {
  readonly kind: "expand";
  readonly depth: number;
  readonly batch: number;
  readonly states: Input;
  readonly ids: Range;
  /** Of each witness, whether an earlier depth has reached it. */
  readonly witnessed: readonly boolean[];
}

/** Keeps those successors in some buckets that no earlier depth has. */
export interface Merge {
  readonly kind: "merge";
  readonly depth: number;
  readonly buckets: Range;
  readonly successors: Input;
  readonly known: Input;
  /** The new states are counted in blocks of so many ids. */
  readonly block: number;
}

export type Job = Expand | Merge;

/** The end of a run: the id of a state that was expanded, or -1, and the words of one more state, if there is one. */
export interface End {
  readonly id: number;
  readonly last?: readonly number[];
}

/** What a batch has counted and found. */
export interface Report {
  readonly generated: number;
  readonly taken: Readonly<Record<string, number>>;
  readonly cut: Readonly<Record<string, number>>;
  /** The first violation of each property, in the order in which they are told; and the first state of each witness. */
  readonly found: readonly (End & { readonly kind: PropertyKind; readonly property: string })[];
  readonly coverage?: Coverage;
  /** Guards and conditions that were false somewhere. */
  readonly falsified: readonly string[];
  readonly sampled: readonly string[];
  /** The spec is wrong. The batch ended there. */
  readonly failure?: End & { readonly message: string };
}

export interface Written {
  readonly file: string;
  /** Rows in each bucket that has any. */
  readonly buckets: readonly (readonly [bucket: number, rows: number])[];
}

export interface Expanded extends Written {
  readonly report: Report;
}

export interface Merged extends Written {
  readonly bytes: number;
  readonly blocks: readonly (readonly [block: number, rows: number])[];
}

export type Answer<J extends Job> = J extends Expand ? Expanded : Merged;

/** Has jobs done, each at least once, and gives one answer for each, in their order. */
export type Dispatch = <J extends Job>(jobs: readonly J[]) => Promise<Answer<J>[]>;

/** States in memory: their words, one state behind the other, and an id for each. */
export interface States {
  readonly words: Int32Array;
  readonly ids: Float64Array;
}

/** The distinct successors of a batch, each with the id of its first parent. */
export interface Successors {
  readonly words: Int32Array;
  readonly parents: Float64Array;
  readonly report: Report;
}
