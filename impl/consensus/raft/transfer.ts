// A leader lets another lead: it takes no more commands until that one has the whole log, and then has it stand for election at once
// (section 3.10 of Ongaro's thesis).
import type { ClusterCommand } from "../../kit/log/cluster-words.ts";
import { lastIndex } from "../../kit/log/log.ts";
import { latest, votersOf } from "./configuration.ts";
import { follow } from "./election.ts";
import { tell } from "./membership.ts";
import { early, type RaftNode, type Taken } from "./state.ts";

/** A client wants another leader: this one, or any. */
export const transfer = (node: RaftNode, asked: Taken): void => {
  const { to } = asked.command as Extract<ClusterCommand, { readonly type: "transfer-leadership" }>;
  const { state, self } = node;
  // Who was asked before this one leads no more.
  if (to === undefined ? asked.first !== undefined : to === self)
    return tell(node, asked, { type: "leader", id: self });
  const next = to ?? successor(node);
  if (next === undefined)
    return tell(node, asked, { type: "refused", why: "no other member with a vote answers" });
  const voters = votersOf(latest(state.log));
  if (!voters.includes(next))
    return tell(node, asked, {
      type: "refused",
      why: `${next} has no vote; those who do are ${voters.join(", ")}`,
    });
  state.transfer = { to: next, asked, beats: 0 };
  handOver(node);
};

/** The other voter that answers, and has most of the log. */
const successor = ({ state, self }: RaftNode): string | undefined => {
  const voters = votersOf(latest(state.log)).filter(
    (id) => id !== self && state.peers[id].silence <= 1,
  );
  return voters.sort((a, b) => state.peers[b].matchIndex - state.peers[a].matchIndex)[0];
};

/** This node is to stop, or has left. */
export const resign = (node: RaftNode): void => {
  const { state } = node;
  const to = state.role === "leader" ? successor(node) : undefined;
  if (to === undefined) return;
  state.transfer ??= { to, asked: null, beats: 0 };
  handOver(node);
};

/** As soon as the next leader has all that this one has. */
export const handOver = (node: RaftNode): void => {
  const { transfer, gathered, peers, log, currentTerm: term } = node.state;
  if (transfer === null || gathered?.length || peers[transfer.to]?.matchIndex !== lastIndex(log))
    return;
  node.send(transfer.to, { type: "TimeoutNow", term }, early);
};

/** A leader that has removed itself goes, whether there is somebody to hand over to or not. */
export const leave = (node: RaftNode): void => {
  const to = successor(node);
  if (to !== undefined) node.send(to, { type: "TimeoutNow", term: node.state.currentTerm }, early);
  follow(node, null);
};

/** The next one may have crashed: after an election's time this one goes on. */
export const giveUpLate = ({ state, config }: RaftNode): void => {
  if (state.transfer !== null && ++state.transfer.beats * config.heartbeat[0] > config.election[1])
    state.transfer = null;
};
