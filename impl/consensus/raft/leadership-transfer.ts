// Leadership transfer (Ongaro's thesis, section 3.10). The leader stops accepting writes until the
// target has its whole log, and then tells the target to start an election at once.
import type { ClusterCommand } from "../../kit/log/cluster-commands.ts";
import { lastIndex } from "../../kit/log/log.ts";
import { latestConfiguration, listVoters } from "./configuration.ts";
import { becomeFollower } from "./election.ts";
import { sendClusterResult } from "./membership.ts";
import { type AcceptedRequest, early, type RaftNode } from "./state.ts";

/** Handles a client's request to hand over to a named node, or to any other. */
export const requestTransfer = (node: RaftNode, accepted: AcceptedRequest): void => {
  const { to } = accepted.command as Extract<
    ClusterCommand,
    { readonly type: "transfer-leadership" }
  >;
  const { state, self } = node;
  // If the request went to another leader first, leadership has already moved.
  if (to === undefined ? accepted.first !== undefined : to === self)
    return sendClusterResult(node, accepted, { type: "leader", id: self });
  const next = to ?? pickSuccessor(node);
  if (next === undefined)
    return sendClusterResult(node, accepted, {
      type: "refused",
      why: "no other voting member is responding",
    });
  const voters = listVoters(latestConfiguration(state.log));
  if (!voters.includes(next))
    return sendClusterResult(node, accepted, {
      type: "refused",
      why: `${next} is not a voting member; the voters are ${voters.join(", ")}`,
    });
  state.transfer = { to: next, asked: accepted, beats: 0 };
  advanceTransfer(node);
};

/** Picks the responsive voter with the longest log. */
const pickSuccessor = ({ state, self }: RaftNode): string | undefined => {
  const voters = listVoters(latestConfiguration(state.log)).filter(
    (id) => id !== self && state.peers[id].silence <= 1,
  );
  return voters.sort((a, b) => state.peers[b].matchIndex - state.peers[a].matchIndex)[0];
};

/** Starts a transfer because this node is about to stop. */
export const resign = (node: RaftNode): void => {
  const { state } = node;
  const to = state.role === "leader" ? pickSuccessor(node) : undefined;
  if (to === undefined) return;
  state.transfer ??= { to, asked: null, beats: 0 };
  advanceTransfer(node);
};

/** Sends TimeoutNow as soon as the target has the leader's whole log. */
export const advanceTransfer = (node: RaftNode): void => {
  const { transfer, gathered, peers, log, currentTerm: term } = node.state;
  if (transfer === null || gathered?.length || peers[transfer.to]?.matchIndex !== lastIndex(log))
    return;
  node.send(transfer.to, { type: "TimeoutNow", term }, early);
};

/** Steps down after removing itself from the cluster, even if there is no successor. */
export const leaveCluster = (node: RaftNode): void => {
  const to = pickSuccessor(node);
  if (to !== undefined) node.send(to, { type: "TimeoutNow", term: node.state.currentTerm }, early);
  becomeFollower(node, null);
};

/** Abandons a transfer after an election timeout, since the target may have crashed. */
export const expireTransfer = ({ state, config }: RaftNode): void => {
  if (state.transfer !== null && ++state.transfer.beats * config.heartbeat[0] > config.election[1])
    state.transfer = null;
};
