// Maps the nodes' disks to specs/replication/multi-leader/multi-leader.ts, for one key. Clients
// must write at the times 1, 2, …, in that order.

import type { Instance, Mapping } from "../../specs/language/index.ts";
import type { multiLeader as specOf } from "../../specs/replication/multi-leader/multi-leader.ts";
import { diskSteps, durableStates } from "../kit/conformance/on-disk.mapping.ts";
import type { RuntimeTypes } from "../kit/create-core.ts";
import { type MultiLeaderState, multiLeader } from "../replication/multi-leader/multi-leader.ts";
import type { Cluster, ClusterEvent } from "../runtime/cluster.ts";

type Spec = ReturnType<typeof specOf>;
type Types = RuntimeTypes<typeof multiLeader.schema, MultiLeaderState>;

export const multiLeaderMapping = (
  { spec }: Instance<Spec>,
  nodes: readonly string[],
): Mapping<Spec, Cluster<Types>, ClusterEvent<Types>> => {
  const ids = spec.state.replica.keys.values;
  const statesOf = durableStates(multiLeader, nodes);
  return {
    view: (cluster) => {
      const states = statesOf(cluster);
      // The first record that holds a node's own version shows what the writer had seen.
      const writes = nodes
        .flatMap((node, by) =>
          cluster.nodes[node].disk.records.flatMap(({ versions, seen }) =>
            versions
              .filter((one) => one.node === node)
              .map(({ time, count }) => ({
                time,
                count,
                by,
                vector: nodes.map((id) => seen[id] ?? 0),
              })),
          ),
        )
        .filter(({ time }, i, all) => all.findIndex((one) => one.time === time) === i)
        .sort((one, other) => one.time - other.time);
      return {
        replica: (id) => {
          const keyStates = Object.values(states[ids.indexOf(id)].keys).flatMap((leaf) =>
            Object.values(leaf),
          );
          return {
            versions: (keyStates.at(0)?.versions ?? []).map(({ time }) => {
              const { by, vector } = writes[time - 1];
              return {
                write: time,
                time,
                by,
                vector,
                cart: writes.filter((one) => one.count <= vector[one.by]).map((one) => one.time),
              };
            }),
          };
        },
        written: writes.length,
      };
    },
    actions: diskSteps,
    hidden: ["replicaSends"],
    maxHidden: 1,
  };
};
