// Who leads, and what a leader does: it begins an epoch, gives the others its history, and then broadcasts transactions.

import { dictionary } from "../../kit/fields.ts";
import type { PendingRequest } from "../../kit/log/forwarding.ts";
import { limitToMessageSize } from "../../kit/log/log.ts";
import { requestKey } from "../../kit/log/sessions.ts";
import { freezeDeeply } from "../../kit/values.ts";
import { type Ballot, isSame } from "../ballot.ts";
import { createSnapshot } from "./follower.ts";
import {
  commonPrefixLength,
  epochEnds,
  isMoreRecent,
  lastZxid,
  type Recency,
  transactionsAfter,
  type Zxid,
} from "./history.ts";
import { type Follower, isMajority, type ZabNode, type ZabState } from "./schema.ts";

/** For what is safe to tell before this node's own log is on disk. */
const early = { early: true } as const;

/** Heartbeats after which a node is sent again what it has not confirmed. */
const RESEND_AFTER_HEARTBEATS = 5;

export const getRecency = ({ currentEpoch, history }: ZabState): Recency => ({
  currentEpoch,
  last: lastZxid(history),
});

/** Whether this node has begun the epoch that it is in. */
export const isEpochLeader = ({ state, self }: ZabNode): boolean =>
  state.phase !== "election" && state.acceptedEpoch.leader === self;

/** There is no leader, or another one begins. */
export const stopLeading = (state: ZabState, phase: "election" | "discovery"): void => {
  state.phase = phase;
  state.leader = null;
  state.followers = {};
};

/** No leader was heard for a while. If the others hear one, it stays: a node that comes back does not depose it. */
export const startElection = (node: ZabNode): void => {
  const { state, config } = node;
  stopLeading(state, "election");
  state.votes = [];
  node.expireIn({ type: "election" }, config.election);
  for (const id of config.nodes) node.send(id, { type: "Looking", ...getRecency(state) }, early);
};

// Discovery.

export const beginEpoch = (node: ZabNode): void => {
  const { state, config } = node;
  const epoch = { round: Math.max(state.round, state.acceptedEpoch.round) + 1, leader: node.self };
  // On disk before anybody hears of it: an epoch that begins twice could have two histories.
  node.append({ type: "AcceptedEpoch", epoch });
  stopLeading(state, "discovery");
  node.expireIn({ type: "election" }, config.election);
  node.sendAll(config.nodes, { type: "NewEpoch", epoch });
};

interface AckEpoch {
  readonly epoch: Ballot;
  readonly currentEpoch: Ballot;
  readonly ends: readonly Zxid[];
}

/** A node has promised to follow, or says how much of the leader's history it has. */
export const onAckEpoch = (
  node: ZabNode,
  { epoch, currentEpoch, ends }: AckEpoch,
  from: string,
): void => {
  const { state } = node;
  if (!isEpochLeader(node) || !isSame(epoch, state.acceptedEpoch)) return;
  const known = state.followers[from];
  const has = commonPrefixLength(epochEnds(state.history), ends);
  if (known !== undefined) known.isHeard = true;
  // More may be under way to it.
  if (known?.isSynchronised || (known?.has === has && known.idle < RESEND_AFTER_HEARTBEATS)) return;
  const isAhead = isMoreRecent({ currentEpoch, last: ends[ends.length - 1] }, getRecency(state));
  state.followers[from] = {
    isAhead,
    isSynchronised: false,
    has,
    sent: has,
    idle: 0,
    isHeard: true,
  };
  if (state.phase !== "discovery") return sendMissing(node, from);
  const behind = Object.values(state.followers).filter((one) => !one.isAhead);
  // The most recent history of a majority has all that was ever committed.
  if (isMajority(node, behind.length)) beginSynchronisation(node);
};

// Synchronisation.

const beginSynchronisation = (node: ZabNode): void => {
  const { state, config, self } = node;
  const { acceptedEpoch: epoch, followers } = state;
  state.phase = "synchronisation";
  state.start = lastZxid(state.history).at;
  state.committed = state.delivered;
  state.proposed = dictionary();
  node.append({ type: "CurrentEpoch", epoch });
  node.expireIn({ type: "election" }, config.synchronisation);
  node.expireIn({ type: "heartbeat" }, config.heartbeat);
  node.send(self, { type: "AckLeader", epoch, upTo: state.start });
  for (const id of Object.keys(followers)) if (id !== self) sendMissing(node, id);
};

/** Sends a node what it lacks next. */
const sendMissing = (node: ZabNode, id: string): void => {
  const { state, config } = node;
  const { acceptedEpoch: epoch, start, history } = state;
  const follower = state.followers[id];
  const after = follower.sent;
  if (after < history.base.at) {
    follower.sent = state.delivered;
    return node.send(id, { type: "Snapshot", epoch, start, snapshot: createSnapshot(state) });
  }
  // Transactions of this epoch follow once the node has the epoch on disk.
  const most = follower.isSynchronised
    ? config.batch
    : Math.min(config.batch, Math.max(0, start - after));
  const transactions = limitToMessageSize(transactionsAfter(history, after, most));
  follower.sent += transactions.length;
  if (!follower.isSynchronised)
    node.send(id, { type: "NewLeader", epoch, start, after, transactions });
  else if (transactions.length > 0)
    node.send(id, { type: "Propose", epoch, after, transactions }, early);
};

// Broadcast.

/** Every node is asked for its answer by a heartbeat, so that a leader which nobody follows gets to know it. */
export const sendHeartbeat = (node: ZabNode): void => {
  const { state, config, self } = node;
  const { acceptedEpoch: epoch, committed: upTo, followers } = state;
  if (!isEpochLeader(node)) return;
  node.expireIn({ type: "heartbeat" }, config.heartbeat);
  for (const id of config.nodes) {
    const follower: Follower | undefined = followers[id];
    if (id === self) continue;
    if (follower !== undefined) follower.idle++;
    const isCurrent = state.phase === "broadcast" && follower?.isSynchronised;
    node.send(id, isCurrent ? { type: "Commit", epoch, upTo } : { type: "NewEpoch", epoch }, early);
  }
};

/** Whether a majority has answered since this was last asked. */
export const checkQuorum = (node: ZabNode): boolean => {
  const { state, self } = node;
  if (!isEpochLeader(node) || state.phase !== "broadcast") return false;
  const heard = Object.entries(state.followers).filter(
    ([id, { isHeard }]) => isHeard || id === self,
  );
  for (const follower of Object.values(state.followers)) follower.isHeard = false;
  return isMajority(node, heard.length);
};

export const propose = (node: ZabNode, { request, command }: PendingRequest): void => {
  const { state, self } = node;
  const epoch = { ...state.acceptedEpoch };
  const { at: after } = lastZxid(state.history);
  state.proposed[requestKey(request)] = true;
  node.append({
    type: "History",
    after,
    transactions: [freezeDeeply({ epoch, request, command })],
  });
  node.send(self, { type: "Ack", epoch, upTo: after + 1 });
  for (const [id, { isSynchronised, sent }] of Object.entries(state.followers))
    if (id !== self && isSynchronised && sent === after) sendMissing(node, id);
};

/** A node has everything up to here on disk, and has taken over the leader's history before. */
export const onAck = (
  node: ZabNode,
  { epoch, upTo }: { readonly epoch: Ballot; readonly upTo: number },
  from: string,
): void => {
  const { state } = node;
  const follower: Follower | undefined = state.followers[from];
  if (!isEpochLeader(node) || !isSame(epoch, state.acceptedEpoch) || follower === undefined) return;
  const isNews = !follower.isSynchronised || upTo > follower.has;
  if (isNews) {
    follower.sent = follower.isSynchronised ? Math.max(follower.sent, upTo) : upTo;
    follower.has = upTo;
  } else if (follower.idle >= RESEND_AFTER_HEARTBEATS) follower.sent = follower.has;
  if (isNews || follower.idle >= RESEND_AFTER_HEARTBEATS) follower.idle = 0;
  follower.isSynchronised = true;
  follower.isHeard = true;
  if (from !== node.self) sendMissing(node, from);
  advanceCommit(node);
};

const advanceCommit = (node: ZabNode): void => {
  const { state, config } = node;
  const synchronised = Object.entries(state.followers).filter(
    ([, { isSynchronised }]) => isSynchronised,
  );
  const reached = synchronised.map(([, { has }]) => has).sort((a, b) => b - a);
  const upTo: number | undefined = reached[Math.floor(config.nodes.length / 2)];
  const begins = state.phase !== "broadcast";
  if (upTo === undefined || (!begins && upTo <= state.committed)) return;
  if (begins) node.expireIn({ type: "election" }, config.election);
  state.committed = Math.max(state.committed, upTo);
  for (const [id] of synchronised)
    node.send(id, { type: "Commit", epoch: state.acceptedEpoch, upTo: state.committed }, early);
};
