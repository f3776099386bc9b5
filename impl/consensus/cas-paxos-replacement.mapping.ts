// Maps a CASPaxos cluster in which one node loses its disk to
// specs/consensus/cas-paxos-replacement.ts. In the spec that node holds nothing until it has
// rejoined, and the other nodes take their steps at the moment when their replies are sent.
import type { casPaxos as paxosSpec } from "../../specs/consensus/cas-paxos.ts";
import type { casPaxosReplacement } from "../../specs/consensus/cas-paxos-replacement.ts";
import { type Instance, type Mapping, unobserved } from "../../specs/language/index.ts";
import type { RuntimeTypes } from "../kit/create-core.ts";
import type { Cluster, ClusterEvent } from "../runtime/cluster.ts";
import { actionsByNode } from "../runtime/cluster.ts";
import type { NodeId } from "../runtime/core.ts";
import { emptyDisk } from "../runtime/host.ts";
import type { CasPaxosState, casPaxos } from "./cas-paxos.ts";

type Spec = ReturnType<typeof casPaxosReplacement>;
type Types = RuntimeTypes<(typeof casPaxos)["schema"], CasPaxosState>;
type Replacement = Mapping<Spec, Cluster<Types>, ClusterEvent<Types>>;

/**
 * `paxos` is the mapping for a cluster without disk loss. `proposers` lists the node of each of the
 * spec's operations, and must not include `lost`.
 */
export const replacementMapping = (
  { spec }: Instance<Spec>,
  paxos: Mapping<ReturnType<typeof paxosSpec>, Cluster<Types>, ClusterEvent<Types>>,
  proposers: readonly NodeId[],
  lost: NodeId,
): Replacement => {
  const idOf = ({ nodes }: Cluster<Types>, node: NodeId) =>
    spec.state.node.keys.values[Object.keys(nodes).indexOf(node)];
  const phaseOf = ({ nodes }: Cluster<Types>) => {
    const types = nodes[lost].disk.records.map(({ type }) => type);
    return types.includes("Joined") ? "joined" : types.includes("Joining") ? "joining" : "none";
  };
  return {
    view: (cluster) => {
      const phase = phaseOf(cluster);
      const emptied = { ...cluster.nodes, [lost]: { ...cluster.nodes[lost], disk: emptyDisk } };
      return {
        ...paxos.view(phase === "joining" ? { ...cluster, nodes: emptied } : cluster),
        lost: {
          node: phase === "none" ? null : idOf(cluster, lost),
          phase,
          ...({
            fenced: unobserved,
            fence: unobserved,
            told: unobserved,
            accepted: unobserved,
            value: unobserved,
          } as const),
        },
      };
    },
    actions: actionsByNode<Types, ReturnType<Replacement["actions"]["sync"]>>(
      (node, before, after) => {
        if (phaseOf(before) !== phaseOf(after))
          return phaseOf(after) === "joined" ? "join" : "loseDisk";
        const wasSent = (type: string): boolean => {
          const [countBefore, countAfter] = [before, after].map(
            ({ network }) => network.filter(({ message }) => message.type === type).length,
          );
          return countAfter > countBefore;
        };
        const op = spec.state.proposal.keys.values[proposers.indexOf(node)];
        // The reply may be a duplicate or may never arrive, so the step may also stutter.
        if (wasSent("Recalled"))
          return [{ action: "tell", args: { node: idOf(after, node) } }, "stutter"];
        return wasSent("Fenced") && op !== undefined
          ? [{ action: "fence", args: { op } }, "stutter"]
          : "stutter";
      },
    ),
    hidden: ["prepare", "retry", "accept", "finish", "promise", "accepted"],
    maxHidden: 6,
  };
};
