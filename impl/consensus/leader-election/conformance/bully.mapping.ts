// Maps the nodes' durable state, their messages and the leader that each believes in to
// specs/consensus/leader-election/asynchronous-bully.ts, for conformance tests.
import type { asynchronousBully } from "../../../../specs/consensus/leader-election/asynchronous-bully.ts";
import type { Instance, Mapping } from "../../../../specs/language/index.ts";
import { diskSteps, durableStates } from "../../../kit/conformance/on-disk.mapping.ts";
import type { RuntimeTypes } from "../../../kit/create-core.ts";
import type { Cluster, ClusterEvent, Envelope } from "../../../runtime/cluster.ts";
import { type BullyState, bullyElection } from "../bully.ts";

type Spec = ReturnType<typeof asynchronousBully>;
type Types = RuntimeTypes<typeof bullyElection.schema, BullyState>;

export const bullyMapping = (
  { spec }: Instance<Spec>,
  nodes: readonly string[],
): Mapping<Spec, Cluster<Types>, ClusterEvent<Types>> => {
  const ids = spec.state.node.keys.values;
  const idOf = (node: string) => ids[nodes.indexOf(node)];
  const statesOf = durableStates(bullyElection, nodes);
  const toSpecMessage = ({ from, to, message }: Envelope<Types>) => {
    if (message.type === "Follows") return { ...message, from: idOf(from), to: idOf(to) };
    return message.type === "Follow" || message.type === "Lead"
      ? { ...message, by: idOf(from) }
      : undefined;
  };
  return {
    view: (cluster) => {
      const states = statesOf(cluster);
      const believed = Object.values(cluster.nodes).flatMap(({ core }) =>
        core?.state.leader
          ? [{ type: "Lead", term: core.state.term, by: idOf(core.state.leader) } as const]
          : [],
      );
      return {
        node: (id) => {
          const { term, follows } = states[ids.indexOf(id)];
          return { term, follows: follows === null ? null : idOf(follows) };
        },
        messages: {
          has: [
            ...cluster.network.flatMap((envelope) => toSpecMessage(envelope) ?? []),
            ...believed,
          ],
        },
      };
    },
    actions: diskSteps,
    hidden: ["lead"],
    maxHidden: 1,
  };
};
