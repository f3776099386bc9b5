// Which files hold the states of each depth, and how the next depth is divided into jobs.
import {
  BUCKETS,
  type ExpandJob,
  type HalfOpenRange,
  type JobInput,
  type MergeJob,
  type MergeResult,
  type WrittenFile,
} from "./jobs.ts";

/** A merge takes about so many batches of successors, or compares them with so many batches of known states. */
const SUCCESSORS_PER_MERGE = 4;
const KNOWN_PER_MERGE = 64;
const BLOCKS_PER_BATCH = 4;

const sumRows = (counted: WrittenFile["buckets"]): number =>
  counted.reduce((sum, [, rows]) => sum + rows, 0);

/** For each of so many equal ranges of buckets, the files that have rows in it. */
const partitionByBucket = (written: readonly WrittenFile[], parts: number): JobInput[] => {
  const inputs = Array.from({ length: parts }, () => ({ files: [] as string[], rows: 0 }));
  for (const { file, buckets } of written) {
    for (const [bucket, rows] of buckets) {
      const input = inputs[Math.floor((bucket * parts) / BUCKETS)];
      if (input.files.at(-1) !== file) input.files.push(file);
      input.rows += rows;
    }
  }
  return inputs;
};

export class DepthIndex {
  readonly #batch: number;
  readonly #block: number;
  readonly #written: (readonly WrittenFile[])[] = [];
  /** Of the last depth: how many states each block of ids has, in order. */
  #blocks: MergeResult["blocks"] = [];
  /** States of each depth. The last is 0 when the search is exhausted. */
  readonly sizes: number[] = [];
  states = 0;
  bytes = 0;

  /** A job expands about so many states. */
  constructor(batch: number) {
    this.#batch = batch;
    this.#block = Math.ceil(batch / BLOCKS_PER_BATCH);
  }

  /** The initial states have depth 1. */
  filesAt(depth: number): string[] {
    return this.#written[depth - 1].map(({ file }) => file);
  }

  planExpansions(witnessed: readonly boolean[]): ExpandJob[] {
    const depth = this.sizes.length + 1;
    const files = this.filesAt(depth - 1);
    const jobs: ExpandJob[] = [];
    let [from, rows] = [0, 0];
    this.#blocks.forEach(([block, states], i) => {
      rows += states;
      if (rows < this.#batch && i < this.#blocks.length - 1) return;
      const to = (block + 1) * this.#block;
      jobs.push({
        kind: "expand",
        depth,
        batch: jobs.length,
        states: { files, rows },
        ids: [from, to],
        witnessed,
      });
      [from, rows] = [to, 0];
    });
    return jobs;
  }

  planMerges(written: readonly WrittenFile[]): MergeJob[] {
    const [{ rows }] = partitionByBucket(written, 1);
    const wanted =
      Math.max(rows / SUCCESSORS_PER_MERGE, this.states / KNOWN_PER_MERGE) / this.#batch;
    const parts = Math.min(BUCKETS, 2 ** Math.ceil(Math.log2(Math.max(1, wanted))));
    const known = partitionByBucket(this.#written.flat(), parts);
    return partitionByBucket(written, parts)
      .map((successors, i): MergeJob => {
        const buckets: HalfOpenRange = [(i * BUCKETS) / parts, ((i + 1) * BUCKETS) / parts];
        return {
          kind: "merge",
          depth: this.sizes.length + 1,
          buckets,
          successors,
          known: known[i],
          block: this.#block,
        };
      })
      .filter(({ successors }) => successors.rows > 0);
  }

  add(merged: readonly MergeResult[]): void {
    const blocks = new Map<number, number>();
    for (const one of merged) {
      for (const [block, rows] of one.blocks) blocks.set(block, (blocks.get(block) ?? 0) + rows);
      this.bytes += one.bytes;
    }
    this.#blocks = [...blocks].sort(([one], [other]) => one - other);
    this.#written.push(
      merged.flatMap(({ file, buckets }) => (buckets.length === 0 ? [] : [{ file, buckets }])),
    );
    this.sizes.push(sumRows(this.#blocks));
    this.states += sumRows(this.#blocks);
  }
}
