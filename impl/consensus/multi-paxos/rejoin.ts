// A node that lost its disk has forgotten what it promised and voted for. It counts again once it has led phase 1 with the promises of
// all others, not of a majority. Ballots that its earlier answers may have served end with that, and whatever was chosen with its votes
// some of the others have voted for, too. It takes these votes as its own before anybody hears from it.
import { becomeLeader, entriesToRepropose, startPhase1 } from "./leader.ts";
import { isMajority, type MultiPaxosNode } from "./schema.ts";

const otherNodes = ({ config, self }: MultiPaxosNode): readonly string[] =>
  config.nodes.filter((id) => id !== self);

/** Phase 1 deposes the leader, so that it begins only when all others are there. */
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

/** A majority is enough for a node that remembers. */
export const hasEnoughPromises = (node: MultiPaxosNode): boolean => {
  const { joining, promises } = node.state;
  const count = Object.keys(promises).length;
  return joining === null ? isMajority(node, count) : count === otherNodes(node).length;
};

export const completePhase1 = (node: MultiPaxosNode): void => {
  const { state } = node;
  if (state.joining !== null) {
    // Should the log end amid these after a crash, the node joins once more.
    for (const { slot, entry } of entriesToRepropose(state))
      node.append({ type: "Accepted", ballot: state.promised, slot, entry });
    node.append({ type: "Joined" });
  }
  becomeLeader(node);
};
