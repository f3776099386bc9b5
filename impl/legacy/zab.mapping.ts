// Maps the nodes' disks to specs/consensus/zab/zab-recovery.ts, for runs without snapshots.
// Deliveries are not on disk, so they are left out. An epoch of the spec is a round here, so each
// round must have only one leader.
import type { zab as specOf } from "../../specs/consensus/zab/zab-recovery.ts";
import { type Instance, type Mapping, unobserved } from "../../specs/language/index.ts";
import { isSame } from "../consensus/ballot.ts";
import type { ZabState } from "../consensus/zab/schema.ts";
import { zab } from "../consensus/zab/zab.ts";
import { diskSteps, durableStates } from "../kit/conformance/on-disk.mapping.ts";
import type { RuntimeTypes } from "../kit/create-core.ts";
import type { Cluster, ClusterEvent } from "../runtime/cluster.ts";
import { keyValue } from "../storage/key-value/key-value.ts";

const store = zab(keyValue);

type Spec = ReturnType<typeof specOf>;
type Types = RuntimeTypes<typeof store.schema, ZabState>;

export const zabMapping = (
  { spec }: Instance<Spec>,
  nodes: readonly string[],
): Mapping<Spec, Cluster<Types>, ClusterEvent<Types>> => {
  const ids = spec.state.server.keys.values;
  const statesOf = durableStates(store, nodes);
  return {
    view: (cluster) => {
      const states = statesOf(cluster);
      return {
        server: (id) => {
          const { acceptedEpoch, currentEpoch, history } = states[ids.indexOf(id)];
          return {
            acceptedEpoch: acceptedEpoch.round,
            currentEpoch: currentEpoch.round,
            history: history.transactions.map(({ epoch }, i, all) => ({
              epoch: epoch.round,
              number: i + 1 - all.findIndex((one) => isSame(one.epoch, epoch)),
            })),
            delivered: [],
          };
        },
        messages: unobserved,
      };
    },
    actions: diskSteps,
    hidden: ["newEpoch", "newLeader", "propose", "ack"],
    maxHidden: 2,
  };
};
