/**
 * The database's directory, a state machine replicated by Raft. It holds the isolation level, the
 * owner of each key range, and the counter that numbers commits.
 *
 * Spec: the directory of specs/partitioning/range-partitioning/range-partitioning.ts. That one sees
 *       immediately when a range is taken. This one must be told, and until then the range has a
 *       `source`.
 */
import { z } from "zod";
import { trustBuiltInReads } from "../../kit/built-in-machines.ts";
import { natural } from "../../kit/fields.ts";
import { replicated } from "../../kit/state-machine.ts";
import { type OwnedRange, rangeTable } from "../../partitioning/range-partitioning/range-table.ts";
import { epoch, key, MAX_SHARDS } from "./schema.ts";

/** The isolation level of all transactions in a database. */
export type Isolation = "serializable" | "snapshot";

export interface ShardRange extends OwnedRange {
  /**
   * The shard that still has to hand the range over, or the owner itself for an initial range. Null
   * once the owner has taken it.
   */
  readonly source: number | null;
}

export interface Directory {
  isolation: Isolation;
  shards: number;
  /** Empty until the first `found` command. */
  ranges: readonly ShardRange[];
  /** The number of the last commit, with snapshot isolation. */
  time: number;
}

const isolationField = z.enum(["serializable", "snapshot"]);
const range = z.object({ from: key, owner: natural, epoch, source: natural.nullable() });

/** Divides the alphabet evenly among the shards. */
const createInitialRanges = (shards: number): ShardRange[] =>
  Array.from({ length: shards }, (_, owner) => ({
    from: owner === 0 ? "" : String.fromCharCode(97 + Math.floor((26 * owner) / shards)),
    owner,
    epoch: 1,
    source: owner,
  }));

const toTableResult = ({ isolation, shards, ranges }: Directory) => ({
  type: "table" as const,
  isolation,
  shards,
  ranges: ranges.map((one) => ({ ...one })),
});

export const directory = replicated({
  name: "directory",
  commands: {
    /** Initialises the database. Every node sends this at each start, and only the first counts. */
    found: { isolation: isolationField, shards: natural.max(MAX_SHARDS) },
    table: {},
    /** Returns the number of the last commit, for use as a snapshot. */
    now: {},
    /** Allocates the next commit number. */
    tick: {},
    split: { key },
    merge: { key },
    /** Assigns the range that starts at `key` to a shard. */
    move: { key, to: natural },
    /** Reports that the new owner has taken the range. */
    settled: { key, epoch },
  },
  results: {
    table: { isolation: isolationField, shards: natural, ranges: z.array(range) },
    time: { time: natural },
    /** Nothing was changed. */
    impossible: { why: z.string() },
  },
  reads: ["table", "now"],
  initial: (): Directory => ({ isolation: "serializable", shards: 0, ranges: [], time: 0 }),
  apply: {
    found: (directory, { isolation, shards }) => {
      if (directory.ranges.length === 0)
        Object.assign(directory, { isolation, shards, ranges: createInitialRanges(shards) });
      return toTableResult(directory);
    },
    table: toTableResult,
    now: ({ time }) => ({ type: "time", time }),
    tick: (directory) => ({ type: "time", time: ++directory.time }),
    split: (directory, { key }) => {
      // There is no range before the database is initialised.
      if (rangeTable.rangeOf(directory.ranges, key)?.source !== null) return rejectMoving(key);
      directory.ranges = rangeTable.split(directory.ranges, key);
      return toTableResult(directory);
    },
    merge: (directory, { key }) => {
      const { ranges } = directory;
      const index = ranges.findIndex(({ from }) => from === key);
      if (index < 1) return impossible(`no two ranges meet at ${JSON.stringify(key)}`);
      const [left, right] = [ranges[index - 1], ranges[index]];
      if (left.source !== null || right.source !== null) return rejectMoving(key);
      if (left.owner !== right.owner)
        return impossible(
          `the ranges before and after ${JSON.stringify(key)} are in different shards`,
        );
      directory.ranges = rangeTable.merge(ranges, key);
      return toTableResult(directory);
    },
    move: (directory, { key, to }) => {
      const { ranges, shards } = directory;
      const found = ranges.find(({ from }) => from === key);
      if (found === undefined)
        return impossible(`no range starts at ${JSON.stringify(key)}; split there first`);
      if (to >= shards) return impossible(`there is no shard ${to}; the last one is ${shards - 1}`);
      if (found.owner === to) return toTableResult(directory);
      if (found.source !== null) return rejectMoving(key);
      directory.ranges = rangeTable
        .move(ranges, key, to)
        .map((one) => (one.from === key ? { ...one, source: found.owner } : one));
      return toTableResult(directory);
    },
    settled: (directory, { key, epoch }) => {
      directory.ranges = directory.ranges.map((one) =>
        one.from === key && one.epoch === epoch ? { ...one, source: null } : one,
      );
      return toTableResult(directory);
    },
  },
});

trustBuiltInReads(directory);

const impossible = (why: string): { type: "impossible"; why: string } => ({
  type: "impossible",
  why,
});
const rejectMoving = (key: string) =>
  impossible(`the range of ${JSON.stringify(key)} is being moved`);
