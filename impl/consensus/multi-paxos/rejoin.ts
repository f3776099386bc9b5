// Lets a node that lost its disk rejoin, although it has forgotten its promises and votes.
//
// The node counts toward quorums again only after it has led phase 1 with promises from all other
// nodes, not just a majority. That ends every ballot that its forgotten replies may have supported.
// Any value chosen with its forgotten votes also has a vote from another node. The rejoining node
// adopts those votes as its own before it sends anything.
import { becomeLeader, entriesToRepropose, startPhase1 } from "./leader.ts";
import { isMajority, type MultiPaxosNode } from "./schema.ts";

const otherNodes = ({ config, self }: MultiPaxosNode): readonly string[] =>
  config.nodes.filter((id) => id !== self);

/** Checks that all other nodes are reachable first, because phase 1 deposes the leader. */
export const requestRejoin = (node: MultiPaxosNode): void => {
  const { state, config } = node;
  state.role = "follower";
  state.joining = [];
  node.expireIn({ type: "election" }, config.election);
  for (const id of otherNodes(node))
    node.send(id, { type: "Rejoin", executed: state.executed }, { early: true });
};

export const onWelcome = (node: MultiPaxosNode, from: string): void => {
  const { joining, role } = node.state;
  if (joining === null || role !== "follower" || joining.includes(from)) return;
  joining.push(from);
  if (joining.length === otherNodes(node).length) startPhase1(node);
};

/** A rejoining node needs promises from all others. Any other node needs a majority. */
export const hasEnoughPromises = (node: MultiPaxosNode): boolean => {
  const { joining, promises } = node.state;
  const count = Object.keys(promises).length;
  return joining === null ? isMajority(node, count) : count === otherNodes(node).length;
};

export const completePhase1 = (node: MultiPaxosNode): void => {
  const { state } = node;
  if (state.joining !== null) {
    // If a crash truncates the log among these records, the node simply rejoins again.
    for (const { slot, entry } of entriesToRepropose(state))
      node.append({ type: "Accepted", ballot: state.promised, slot, entry });
    node.append({ type: "Joined" });
  }
  becomeLeader(node);
};
