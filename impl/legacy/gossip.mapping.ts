// Maps the nodes' durable state for one key to specs/dissemination/gossip/gossip.ts, for
// conformance tests. Clients write at times 1, 2, 3 and so on, which are the spec's versions.
import type { gossip as specOf } from "../../specs/dissemination/gossip/gossip.ts";
import { type Instance, type Mapping, unobserved } from "../../specs/language/index.ts";
import { type GossipState, getItem, gossip } from "../dissemination/gossip/gossip.ts";
import { diskSteps, durableStates } from "../kit/conformance/on-disk.mapping.ts";
import type { RuntimeTypes } from "../kit/create-core.ts";
import type { Cluster, ClusterEvent } from "../runtime/cluster.ts";

type Spec = ReturnType<typeof specOf>;
type Types = RuntimeTypes<typeof gossip.schema, GossipState>;

export const gossipMapping =
  (key: string) =>
  (
    { spec }: Instance<Spec>,
    nodes: readonly string[],
  ): Mapping<Spec, Cluster<Types>, ClusterEvent<Types>> => {
    const ids = spec.state.node.keys.values;
    const statesOf = durableStates(gossip, nodes);
    return {
      view: (cluster) => {
        const versions = statesOf(cluster).map((state) => getItem(state, key)?.time ?? 0);
        return {
          node: (id) => ({ version: versions[ids.indexOf(id)], interest: unobserved }),
          latest: Math.max(...versions),
        };
      },
      actions: diskSteps,
    };
  };
