// Maps the nodes' durable state to specs/partitioning/hash-partitioning/hash-partitioning.ts, for
// conformance tests.
// A key counts as moved once the new owner has it on disk.
import {
  type Instance,
  ids as idsOf,
  type Mapping,
  unobserved,
} from "../../specs/language/index.ts";
import type { hashPartitioning as specOf } from "../../specs/partitioning/hash-partitioning/hash-partitioning.ts";
import { diskSteps, durableStates } from "../kit/conformance/on-disk.mapping.ts";
import type { RuntimeTypes } from "../kit/create-core.ts";
import { hashPartitioning } from "../partitioning/hash-partitioning/hash-partitioning.ts";
import {
  getRows,
  getSlotStatus,
  type HashPartitioningState,
  type hashPartitioningSchema,
  slotOf,
} from "../partitioning/hash-partitioning/schema.ts";
import type { Cluster, ClusterEvent } from "../runtime/cluster.ts";

type Spec = ReturnType<typeof specOf>;
type Types = RuntimeTypes<typeof hashPartitioningSchema, HashPartitioningState>;

/** All keys must be in one slot, which the first node owns initially. */
export const hashPartitioningMapping =
  (keys: readonly string[]) =>
  (
    { spec }: Instance<Spec>,
    nodes: readonly string[],
  ): Mapping<Spec, Cluster<Types>, ClusterEvent<Types>> => {
    const ids = spec.state.node.keys.values;
    const Key = idsOf("key", keys.length);
    const statesOf = durableStates(hashPartitioning, nodes);
    return {
      view: (cluster) => {
        const states = statesOf(cluster);
        const statuses = states.map((state) => getSlotStatus(state, slotOf(keys[0])));
        return {
          node: (id) => {
            const i = ids.indexOf(id);
            const { owner, move, transfer } = statuses[i];
            const [exports, imports] = [transfer?.role === "exports", transfer?.role === "imports"];
            const hasLeft = (key: string) =>
              transfer?.key === key &&
              (statuses[nodes.indexOf(transfer.peer)].transfer?.count ?? 0) > transfer.count;
            return {
              owns: owner === nodes[i],
              exports,
              imports,
              move: exports || imports ? move + 1 : unobserved,
              holds: Key.values.filter(
                (_, k) => getRows(states[i], keys[k]).length > 0 && !hasLeft(keys[k]),
              ),
            };
          },
          messages: unobserved,
          history: unobserved,
        };
      },
      actions: diskSteps,
      hidden: ["redirect", "write", "writeRedirected", "endExport"],
      maxHidden: 3,
    };
  };
