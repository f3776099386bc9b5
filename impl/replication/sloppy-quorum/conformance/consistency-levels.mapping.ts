// Maps the disks of six replicas of one key, and the clients' replies, to
// specs/replication/consistency-levels/consistency-levels.ts with `repair`.
import type { Id, Instance, Mapping } from "../../../../specs/language/index.ts";
import type { consistencyLevels } from "../../../../specs/replication/consistency-levels/consistency-levels.ts";
import { diskSteps, durableStates } from "../../../kit/conformance/on-disk.mapping.ts";
import type { RuntimeTypes } from "../../../kit/create-core.ts";
import type { RequestId } from "../../../kit/protocol.ts";
import type { Cluster, ClusterEvent } from "../../../runtime/cluster.ts";
import { viewClients } from "../../conformance/planned-clients.mapping.ts";
import type { SloppyQuorumState, sloppyQuorumSchema } from "../schema.ts";
import { sloppyQuorum } from "../sloppy-quorum.ts";

type Spec = ReturnType<typeof consistencyLevels>;
type Types = RuntimeTypes<typeof sloppyQuorumSchema, SloppyQuorumState>;

export const consistencyLevelsMapping = (
  { spec }: Instance<Spec>,
  {
    nodes,
    requests,
  }: { readonly nodes: readonly string[]; readonly requests: readonly RequestId[] },
): Mapping<Spec, Cluster<Types>, ClusterEvent<Types>> => {
  const ids = spec.state.replica.keys.values;
  const requestOf = (op: Id<"operation">) => requests[spec.state.operation.keys.values.indexOf(op)];
  const statesOf = durableStates(sloppyQuorum, nodes);
  return {
    view: (cluster) => {
      const values = statesOf(cluster).map(({ copies }) =>
        Object.keys(copies).length === 0 ? "old" : "new",
      );
      return {
        replica: (id) => ({ value: values[ids.indexOf(id)] }),
        ...viewClients(cluster, requestOf),
      };
    },
    actions: {
      ...diskSteps,
      // Copies only get newer, so a read that finds the old value would have found it at request
      // time.
      request: ({ command }) =>
        command.type === "put" ? "clientWrites" : ["clientReads", "stutter"],
      sync: () => ["replicaStores", "stutter"],
    },
    hidden: ["clientIsAcknowledged", "clientReads"],
  };
};
