// Maps the nodes' disks and the client's reply to specs/replication/sloppy-quorum/sloppy-quorum.ts,
// for one write. The key's replicas must be the first nodes. A slow replica counts as down, and a
// hint counts as handed off once its replica has the copy.

import { type Instance, type Mapping, unobserved } from "../../specs/language/index.ts";
import type { sloppyQuorum as specOf } from "../../specs/replication/sloppy-quorum/sloppy-quorum.ts";
import { diskSteps, durableStates } from "../kit/conformance/on-disk.mapping.ts";
import type { RuntimeTypes } from "../kit/create-core.ts";
import type { SloppyQuorumState, sloppyQuorumSchema } from "../replication/sloppy-quorum/schema.ts";
import { sloppyQuorum } from "../replication/sloppy-quorum/sloppy-quorum.ts";
import type { Cluster, ClusterEvent } from "../runtime/cluster.ts";

type Spec = ReturnType<typeof specOf>;
type Types = RuntimeTypes<typeof sloppyQuorumSchema, SloppyQuorumState>;

export const sloppyQuorumMapping = (
  { spec }: Instance<Spec>,
  nodes: readonly string[],
): Mapping<Spec, Cluster<Types>, ClusterEvent<Types>> => {
  const ids = spec.state.replica.keys.values;
  const statesOf = durableStates(sloppyQuorum, nodes);
  return {
    view: (cluster) => {
      const states = statesOf(cluster);
      const copies = states.map((state) => Object.keys(state.copies).length);
      const acknowledged = cluster.replies.filter(({ result }) => result.type === "written").length;
      return {
        replica: (id) => ({ up: unobserved, copy: copies[ids.indexOf(id)] }),
        fallback: (id) => {
          const { hints } = states[ids.length + spec.state.fallback.keys.values.indexOf(id)];
          return {
            hints: (r) =>
              copies[ids.indexOf(r)] > 0
                ? 0
                : Object.keys(hints[nodes[ids.indexOf(r)]] ?? {}).length,
          };
        },
        client: { written: unobserved, stored: unobserved, acknowledged, returned: 0 },
      };
    },
    actions: diskSteps,
    hidden: ["clientWrites", "clientIsAcknowledged", "replicaCrashes", "replicaRecovers"],
    maxHidden: 3,
  };
};
