// Maps the nodes and the messages in flight to specs/consensus/leader-election/ring.ts with
// ascending ids, for conformance tests. As in the spec, no node crashes and nothing is resent.
import type { ringElection as specOf } from "../../../../specs/consensus/leader-election/ring.ts";
import { type Instance, type Mapping, unobserved } from "../../../../specs/language/index.ts";
import { diskSteps } from "../../../kit/conformance/on-disk.mapping.ts";
import type { RuntimeTypes } from "../../../kit/create-core.ts";
import type { Cluster, ClusterEvent } from "../../../runtime/cluster.ts";
import type { RingState, ringElection } from "../ring.ts";

type Spec = ReturnType<typeof specOf>;
type Types = RuntimeTypes<typeof ringElection.schema, RingState>;

export const ringMapping = (
  { spec }: Instance<Spec>,
  nodes: readonly string[],
): Mapping<Spec, Cluster<Types>, ClusterEvent<Types>> => {
  const ids = spec.state.node.keys.values;
  const idOf = (node: string) => ids[nodes.indexOf(node)];
  const stateOf = (cluster: Cluster<Types>, node: string) => cluster.nodes[node].core!.state;
  const candidate = (from: string, to: string, name: string) =>
    ({ type: "Candidate", from: idOf(from), to: idOf(to), id: idOf(name) }) as const;
  return {
    view: (cluster) => ({
      node: (id) => {
        const { passedOn, leader } = stateOf(cluster, nodes[ids.indexOf(id)]);
        // A late candidate is told the outcome directly, ahead of the announcement round. The
        // spec's round may then be ahead of the nodes, so an unknown leader is not observed.
        return {
          takesPart: passedOn !== null,
          leader: leader === null ? unobserved : idOf(leader),
        };
      },
      network: {
        has: cluster.network.flatMap(({ from, to, message }) =>
          message.type === "Election" ? [candidate(from, to, message.highest)] : [],
        ),
      },
      history: unobserved,
    }),
    actions: {
      ...diskSteps,
      sync: () => "stutter",
      request: ({ node }, before) =>
        stateOf(before, node).passedOn === null ? "start" : "stutter",
      deliver: ({ from, to, message }) => {
        if (message.type === "Elected") return "stutter";
        const m = candidate(from, to, message.highest);
        return (["forward", "replace", "drop", "win"] as const).map((action) => ({
          action,
          args: { m },
        }));
      },
    },
    hidden: ["learn"],
    maxHidden: nodes.length,
  };
};
