/**
 * Maps the database's directory and shards to
 * specs/partitioning/range-partitioning/range-partitioning.ts.
 *
 * In the spec, one message carries a range with its data. Here a client copies the rows, and the
 * new owner counts as having them once it takes the range. Rows that the old owner has not dropped
 * yet are ignored.
 */
import { type Instance, type Mapping, unobserved } from "../../../../specs/language/index.ts";
import type { rangePartitioning } from "../../../../specs/partitioning/range-partitioning/range-partitioning.ts";
import { ownedRanges } from "../../../partitioning/range-partitioning/owned-ranges.ts";
import { versionedStore } from "../../../transactions/snapshot-isolation/versioned-store.ts";
import { onKey } from "../../../transactions/two-phase-locking/lock-manager.ts";
import type { ShardRange } from "../directory.ts";
import type { Shard } from "../shard-tables.ts";

type Spec = ReturnType<typeof rangePartitioning>;

/** The observed state. The spec's numeric keys are stored as decimal strings. */
export interface Ranges {
  readonly directory: { readonly ranges: readonly ShardRange[] };
  readonly shards: readonly Shard[];
}

/** One command that a client sends to one group. `at` is a shard. */
export type RangeStep =
  | { readonly action: "split" | "merge"; readonly args: { readonly key: number } }
  | { readonly action: "move"; readonly args: { readonly key: number; readonly to: number } }
  | {
      readonly action: "write" | "close";
      readonly args: { readonly at: number; readonly key: number };
    }
  | {
      readonly action: "take" | "copy" | "settled" | "drop";
      readonly args: { readonly key: number };
    };

const isServed = ({ ranges }: Shard, key: number): boolean =>
  ownedRanges.stateOf(ranges, onKey(String(key))) === "served";

export const rangesMapping = ({ spec }: Instance<Spec>): Mapping<Spec, Ranges, RangeStep> => {
  const nodes = spec.state.node.keys.values;
  const keys = Object.keys(spec.state.node.values.fields.epoch.keys.values).map(Number);
  const served = (shard: Shard): number[] => keys.filter((key) => isServed(shard, key));
  const isSame = (before: Ranges, after: Ranges): boolean =>
    before.shards.every((shard, i) => served(shard).join() === served(after.shards[i]).join());
  return {
    view: ({ directory, shards }) => ({
      table: directory.ranges.map(({ from, owner, epoch }) => ({
        from: Number(from),
        owner: nodes[owner],
        epoch,
      })),
      node: (node) => {
        const shard = shards[nodes.indexOf(node)];
        const stored = served(shard).filter(
          (key) => versionedStore.read(shard.rows, String(key)) !== null,
        );
        return { serves: served(shard), stored, epoch: unobserved };
      },
      messages: unobserved,
      history: unobserved,
    }),
    actions: {
      split: (args) => ({ action: "split", args }),
      merge: (args) => ({ action: "merge", args }),
      move: ({ key, to }) => ({ action: "move", args: { key, to: nodes[to] } }),
      write: ({ at, key }) => ({ action: "write", args: { n: nodes[at], key } }),
      // Two clients may move the same range, and one may be late.
      close: ({ at, key }, before, after) =>
        isSame(before, after) ? "stutter" : { action: "handOver", args: { n: nodes[at], key } },
      take: (_, before, after) => (isSame(before, after) ? "stutter" : "take"),
      copy: () => "stutter",
      settled: () => "stutter",
      drop: () => "stutter",
    },
  };
};
