// The start of a leader's epoch. A leader appends nothing until as many nodes have entered its epoch
// as a write needs. Within one mode that changes no outcome, since it could not commit anyway.
//
// It matters after a change of the mode. In `sync`, a node that reaches nobody can appoint itself.
// If the others then restart in `majority`, they may commit in a lower epoch than its own. Had it
// appended an entry, its log would count as the most recent in the next failover, and erase theirs.

import { lastIndex } from "../../kit/log/log.ts";
import { setLeader } from "./failover.ts";
import { countAnswersInMode, getEpochModes } from "./modes.ts";
import { appendEntry, sendHeartbeats } from "./replication.ts";
import type { ClientRequest, LeaderFollowerNode } from "./schema.ts";

/** Makes this node the leader of its current epoch, for which it has been appointed. */
export const becomeLeader = (node: LeaderFollowerNode): void => {
  const { state, config, self } = node;
  const { epoch, claim } = state;
  node.append({ type: "Epoch", epoch, leads: true, ...getEpochModes(node, true) });
  state.role = "leader";
  for (const id of config.nodes)
    state.peers[id] = { stored: 0, sent: lastIndex(state.log), busy: 0 };
  // In most modes, the failover has already brought enough nodes into the epoch.
  if (countAnswersInMode(config.mode, config.nodes.length) >= state.copies) appendEntry(node);
  else {
    state.epochStart = { entered: [], requests: [] };
    noteEntered(node, claim?.epoch === epoch ? Object.keys(claim.positions) : [self]);
  }
  setLeader(node, self);
  sendHeartbeats(node);
};

/** Counts nodes that have answered in the leader's epoch, and starts appending once enough have. */
export const noteEntered = (node: LeaderFollowerNode, ids: readonly string[]): void => {
  const { epochStart, copies } = node.state;
  if (!epochStart) return;
  const { entered, requests } = epochStart;
  for (const id of ids) if (!entered.includes(id)) entered.push(id);
  if (entered.length < copies) return;
  node.state.epochStart = null;
  appendEntry(node);
  for (const request of requests) appendEntry(node, request);
};

/** Appends a client's request to the leader's log, or keeps it until the leader may append. */
export const appendWhenAllowed = (node: LeaderFollowerNode, request: ClientRequest): void => {
  const { epochStart } = node.state;
  if (epochStart) epochStart.requests.push(request);
  else appendEntry(node, request);
};
