// A leader lets another lead: it takes no more commands until that one has the whole log, and then has it stand for election at once
// (section 3.10 of Ongaro's thesis).
import type { ClusterCommand } from "../../kit/log/cluster-commands.ts";
import { lastIndex } from "../../kit/log/log.ts";
import { latestConfiguration, listVoters } from "./configuration.ts";
import { becomeFollower } from "./election.ts";
import { sendClusterResult } from "./membership.ts";
import { type AcceptedRequest, early, type RaftNode } from "./state.ts";

/** A client wants another leader: this one, or any. */
export const requestTransfer = (node: RaftNode, asked: AcceptedRequest): void => {
  const { to } = asked.command as Extract<ClusterCommand, { readonly type: "transfer-leadership" }>;
  const { state, self } = node;
  // Who was asked before this one leads no more.
  if (to === undefined ? asked.first !== undefined : to === self)
    return sendClusterResult(node, asked, { type: "leader", id: self });
  const next = to ?? pickSuccessor(node);
  if (next === undefined)
    return sendClusterResult(node, asked, {
      type: "refused",
      why: "no other member with a vote answers",
    });
  const voters = listVoters(latestConfiguration(state.log));
  if (!voters.includes(next))
    return sendClusterResult(node, asked, {
      type: "refused",
      why: `${next} has no vote; those who do are ${voters.join(", ")}`,
    });
  state.transfer = { to: next, asked, beats: 0 };
  advanceTransfer(node);
};

/** The other voter that answers, and has most of the log. */
const pickSuccessor = ({ state, self }: RaftNode): string | undefined => {
  const voters = listVoters(latestConfiguration(state.log)).filter(
    (id) => id !== self && state.peers[id].silence <= 1,
  );
  return voters.sort((a, b) => state.peers[b].matchIndex - state.peers[a].matchIndex)[0];
};

/** This node is to stop, or has left. */
export const resign = (node: RaftNode): void => {
  const { state } = node;
  const to = state.role === "leader" ? pickSuccessor(node) : undefined;
  if (to === undefined) return;
  state.transfer ??= { to, asked: null, beats: 0 };
  advanceTransfer(node);
};

/** As soon as the next leader has all that this one has. */
export const advanceTransfer = (node: RaftNode): void => {
  const { transfer, gathered, peers, log, currentTerm: term } = node.state;
  if (transfer === null || gathered?.length || peers[transfer.to]?.matchIndex !== lastIndex(log))
    return;
  node.send(transfer.to, { type: "TimeoutNow", term }, early);
};

/** A leader that has removed itself goes, whether there is somebody to hand over to or not. */
export const leaveCluster = (node: RaftNode): void => {
  const to = pickSuccessor(node);
  if (to !== undefined) node.send(to, { type: "TimeoutNow", term: node.state.currentTerm }, early);
  becomeFollower(node, null);
};

/** The next one may have crashed: after an election's time this one goes on. */
export const expireTransfer = ({ state, config }: RaftNode): void => {
  if (state.transfer !== null && ++state.transfer.beats * config.heartbeat[0] > config.election[1])
    state.transfer = null;
};
