// Maps a CASPaxos cluster in which one node loses its disk to
// specs/consensus/cas-paxos/cas-paxos-replacement.ts. In the spec that node holds nothing until it
// has rejoined. An action happens when its record reaches the disk, or when its message leaves the
// node.
import type { casPaxos as paxosSpec } from "../../../../specs/consensus/cas-paxos/cas-paxos.ts";
import type { casPaxosReplacement } from "../../../../specs/consensus/cas-paxos/cas-paxos-replacement.ts";
import {
  type Id,
  type Instance,
  type Mapping,
  unobserved,
} from "../../../../specs/language/index.ts";
import { listOutgoing } from "../../../kit/conformance/durable-actions.mapping.ts";
import type { SpecAction } from "../../../kit/conformance/node-steps.mapping.ts";
import type { RuntimeTypes } from "../../../kit/create-core.ts";
import type { Cluster, ClusterEvent } from "../../../runtime/cluster.ts";
import { actionsByNode } from "../../../runtime/cluster.ts";
import type { NodeId } from "../../../runtime/core.ts";
import { emptyDisk, type OutgoingEffect } from "../../../runtime/host.ts";
import type { CasPaxosState, casPaxos } from "../cas-paxos.ts";

type Spec = ReturnType<typeof casPaxosReplacement>;
type Types = RuntimeTypes<(typeof casPaxos)["schema"], CasPaxosState>;
type Replacement = Mapping<Spec, Cluster<Types>, ClusterEvent<Types>>;
/** The sequences of actions that an event may stand for. */
type Choices = readonly (readonly SpecAction<Spec>[])[];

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
      (node, before, after, event) => {
        if (phaseOf(before) === "none" && phaseOf(after) !== "none") return "loseDisk";
        const id = idOf(after, node);
        const op = spec.state.proposal.keys.values[proposers.indexOf(node)];
        const peer = Object.keys(after.nodes).find((other) => other !== node);
        const { lsn, pending } = before.nodes[node].disk;
        const joinedAt = pending.findIndex(({ type }) => type === "Joined");
        const isJoining = (i: number) =>
          node === lost && phaseOf(before) === "joining" && (joinedAt < 0 || i < joinedAt);
        const stored = pending
          .slice(0, after.nodes[node].disk.lsn - lsn)
          .map((record, i) => ({ at: lsn + i + 1, choices: mapRecord(record, id, isJoining(i)) }));
        const sent = listOutgoing(node, event, before, after).map((effect) => ({
          at: effect.after,
          choices: mapOutput(effect, id, op, peer),
        }));
        // One sync may store several records. A message follows the last one that it waited for.
        const events = [...stored, ...sent].sort((a, b) => a.at - b.at);
        return combine(events.map(({ choices }) => choices)).map((inOrder) =>
          inOrder.length === 0 ? "stutter" : { inOrder },
        );
      },
    ),
  };
};

/** The search finds the ballots and the majorities, which these actions leave open. */
const mapRecord = ({ type }: Types["record"], node: Id<"node">, isJoining: boolean): Choices => {
  if (type === "Joined") return [[{ action: "join", args: { node } }]];
  const args = { node, m: unobserved } as const;
  if (type === "Promised") return [[{ action: "promise", args }]];
  // A joining node only copies the votes of others, and a duplicate message repeats a vote.
  return type === "Accepted" && !isJoining ? [[{ action: "accepted", args }], []] : [[]];
};

/** The copy of a broadcast for `peer` stands for all. `op` is the operation that the node proposes. */
const mapOutput = (
  effect: OutgoingEffect<Types>,
  node: Id<"node">,
  op: Id<"operation"> | undefined,
  peer: NodeId | undefined,
): Choices => {
  const { type } = effect.kind === "send" ? effect.message : effect.result;
  // A reply to the lost node may be a duplicate or may never arrive, so it may also be no action.
  if (type === "Recalled") return [[{ action: "tell", args: { node } }], []];
  if (op === undefined) return [[]];
  if (type === "Fenced") return [[{ action: "fence", args: { op } }], []];
  if (type === "value" || type === "different") return [[{ action: "finish", args: { op } }]];
  if (effect.kind !== "send" || effect.to !== peer) return [[]];
  if (type === "Accept") return [[{ action: "accept", args: { op, majority: unobserved } }]];
  const args = { op, ballot: unobserved } as const;
  return type === "Prepare" ? [[{ action: "prepare", args }], [{ action: "retry", args }]] : [[]];
};

/** Lists every way to take one choice of each event, in order. */
const combine = (events: readonly Choices[]): Choices =>
  events.reduce(
    (starts, ends) => starts.flatMap((start) => ends.map((end) => [...start, ...end])),
    [[]],
  );
