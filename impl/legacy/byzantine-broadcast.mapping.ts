// Maps the durable state of the correct nodes to
// specs/consensus/byzantine-broadcast/byzantine-broadcast.ts, for conformance tests. Correct nodes
// are listed first. There is one broadcast, of "0" or "1".
import type { byzantineBroadcast as specOf } from "../../specs/consensus/byzantine-broadcast/byzantine-broadcast.ts";
import { type Instance, ids as idsOf, type Mapping } from "../../specs/language/index.ts";
import {
  type ByzantineBroadcastState,
  byzantineBroadcast,
} from "../consensus/byzantine-broadcast/byzantine-broadcast.ts";
import { diskSteps, durableStates } from "../kit/conformance/on-disk.mapping.ts";
import type { RuntimeTypes } from "../kit/create-core.ts";
import type { Cluster, ClusterEvent } from "../runtime/cluster.ts";

type Spec = ReturnType<typeof specOf>;
type Types = RuntimeTypes<typeof byzantineBroadcast.schema, ByzantineBroadcastState>;

export const byzantineBroadcastMapping = (
  { spec }: Instance<Spec>,
  nodes: readonly string[],
): Mapping<Spec, Cluster<Types>, ClusterEvent<Types>> => {
  const ids = spec.state.node.keys.values;
  const statesOf = durableStates(byzantineBroadcast, nodes);
  const { values } = idsOf("value", 2);
  const setOf = (value: string | null | undefined) => values.filter((_, i) => String(i) === value);
  return {
    view: (cluster) => {
      const states = statesOf(cluster);
      return {
        node: (id) => {
          const { echoed, ready, delivered } = Object.values(states[ids.indexOf(id)]).at(0) ?? {};
          return {
            echoed: setOf(echoed),
            ready: setOf(ready),
            delivered: setOf(delivered)[0] ?? null,
          };
        },
      };
    },
    actions: diskSteps,
    hidden: ["echo", "deceivedGetReady"],
    maxHidden: 2,
  };
};
