// The leader's side of Zab: it gets elected, begins an epoch (discovery), gives the followers its
// history (synchronisation), and then proposes transactions (broadcast).

import { dictionary } from "../../kit/fields.ts";
import type { PendingRequest } from "../../kit/log/forwarding.ts";
import { limitToMessageSize } from "../../kit/log/log.ts";
import { requestKey } from "../../kit/log/sessions.ts";
import { sendSnapshot } from "../../kit/log/snapshot-transfer.ts";
import { freezeDeeply } from "../../kit/values.ts";
import { defineLimit } from "../../runtime/limit.ts";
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

/** Sends without waiting for this node's log. */
const early = { early: true } as const;

/** Unacknowledged transactions are resent after this many heartbeats without progress. */
const RESEND_AFTER_HEARTBEATS = defineLimit("zab.resendAfterHeartbeats", 5, { tiny: 1 });

/**
 * A node stops counting for the leader's quorum if its disk confirms nothing for this many election
 * timeouts. That leaves time for a disk that is merely busy, as during a checkpoint.
 */
const MAX_STALLED_TIMEOUTS = 10;

export const getRecency = ({ currentEpoch, history }: ZabState): Recency => ({
  currentEpoch,
  last: lastZxid(history),
});

/** Whether this node is the leader, or prospective leader, of its accepted epoch. */
export const isEpochLeader = ({ state, self }: ZabNode): boolean =>
  state.phase !== "election" && state.acceptedEpoch.leader === self;

/** Forgets the leader and all followers, because there is no leader or a new epoch begins. */
export const stopLeading = (state: ZabState, phase: "election" | "discovery"): void => {
  state.phase = phase;
  state.leader = null;
  state.followers = {};
};

/** Asks for votes. Nodes with a leader do not vote, so a returning node cannot depose it. */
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
  // Log the epoch before sending it. An epoch that begins twice could have two histories.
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

/** Handles a node's promise, or its report of how much of the leader's history it has. */
export const onAckEpoch = (
  node: ZabNode,
  { epoch, currentEpoch, ends }: AckEpoch,
  from: string,
): void => {
  const { state } = node;
  if (!isEpochLeader(node) || !isSame(epoch, state.acceptedEpoch)) return;
  const known = state.followers[from];
  const matched = commonPrefixLength(epochEnds(state.history), ends);
  if (known !== undefined) known.isHeard = true;
  // Do not resend yet: more of the history may still be in flight.
  if (
    known?.isSynchronised ||
    (known?.has === matched && known.idle < RESEND_AFTER_HEARTBEATS.value)
  )
    return;
  const isAhead = isMoreRecent({ currentEpoch, last: ends[ends.length - 1] }, getRecency(state));
  state.followers[from] = {
    isAhead,
    isSynchronised: false,
    has: matched,
    sent: matched,
    idle: 0,
    isHeard: true,
  };
  if (state.phase !== "discovery") return sendMissing(node, from);
  const behind = Object.values(state.followers).filter((follower) => !follower.isAhead);
  // The most recent history of a majority holds every committed transaction.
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

/** Sends a follower the next transactions that it lacks, or a snapshot if those are dropped. */
const sendMissing = (node: ZabNode, id: string): void => {
  const { state, config } = node;
  const { acceptedEpoch: epoch, start, history } = state;
  const follower = state.followers[id];
  const after = follower.sent;
  // In this phase the leader's epoch is on disk, and a stalled disk must not keep a follower out.
  const isEarly = state.phase === "broadcast";
  if (after < history.base.at) {
    follower.sent = state.delivered;
    const offer = {
      index: state.delivered,
      logBase: history.base.at,
      leadership: { epoch, start },
      early: isEarly,
    };
    return void sendSnapshot(node, id, offer, (saved) => ({
      type: "Snapshot" as const,
      epoch,
      start,
      snapshot: createSnapshot(state, saved),
    }));
  }
  // Transactions of this epoch are sent only after the follower has logged the epoch.
  const maxCount = follower.isSynchronised
    ? config.batch
    : Math.min(config.batch, Math.max(0, start - after));
  const transactions = limitToMessageSize(transactionsAfter(history, after, maxCount));
  follower.sent += transactions.length;
  if (!follower.isSynchronised)
    node.send(
      id,
      { type: "NewLeader", epoch, start, after, transactions },
      isEarly ? early : undefined,
    );
  else if (transactions.length > 0)
    node.send(id, { type: "Propose", epoch, after, transactions }, early);
};

// Broadcast.

/** Every heartbeat gets a reply, so that a leader notices when it has lost its followers. */
export const sendHeartbeat = (node: ZabNode): void => {
  const { state, config, self } = node;
  const { acceptedEpoch: epoch, committed: upTo, followers } = state;
  if (!isEpochLeader(node)) return;
  node.expireIn({ type: "heartbeat" }, config.heartbeat);
  // A timer of an earlier epoch can fire during discovery, before the new epoch is on disk.
  const timing = state.phase === "discovery" ? undefined : early;
  for (const id of config.nodes) {
    const follower: Follower | undefined = followers[id];
    const owesAck = id !== self || follower?.has !== lastZxid(state.history).at;
    if (follower !== undefined && owesAck) follower.idle++;
    if (id === self) continue;
    const isCurrent = state.phase === "broadcast" && follower?.isSynchronised;
    node.send(
      id,
      isCurrent ? { type: "Commit", epoch, upTo } : { type: "NewEpoch", epoch },
      timing,
    );
  }
};

/** Returns whether a majority has responded since the last check, and starts a new period. */
export const checkQuorum = (node: ZabNode): boolean => {
  const { state, config, self } = node;
  if (!isEpochLeader(node) || state.phase !== "broadcast") return false;
  const maxIdleBeats = (MAX_STALLED_TIMEOUTS * config.election[1]) / config.heartbeat[0];
  const responsive = Object.entries(state.followers).filter(
    ([id, { isHeard, idle }]) => (isHeard || id === self) && idle <= maxIdleBeats,
  );
  for (const follower of Object.values(state.followers)) follower.isHeard = false;
  return isMajority(node, responsive.length);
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

/** Records that a synchronised follower has the history up to `upTo` on disk. */
export const onAck = (
  node: ZabNode,
  { epoch, upTo }: { readonly epoch: Ballot; readonly upTo: number },
  from: string,
): void => {
  const { state } = node;
  const follower: Follower | undefined = state.followers[from];
  if (!isEpochLeader(node) || !isSame(epoch, state.acceptedEpoch) || follower === undefined) return;
  const hasAdvanced = !follower.isSynchronised || upTo > follower.has;
  if (hasAdvanced) {
    follower.sent = follower.isSynchronised ? Math.max(follower.sent, upTo) : upTo;
    follower.has = upTo;
  } else if (follower.idle >= RESEND_AFTER_HEARTBEATS.value) follower.sent = follower.has;
  if (hasAdvanced || follower.idle >= RESEND_AFTER_HEARTBEATS.value) follower.idle = 0;
  follower.isSynchronised = true;
  follower.isHeard = true;
  if (from !== node.self) sendMissing(node, from);
  advanceCommit(node);
};

/** Commits what a majority has acknowledged. The first commit starts the broadcast phase. */
const advanceCommit = (node: ZabNode): void => {
  const { state, config } = node;
  const synchronised = Object.entries(state.followers).filter(
    ([, { isSynchronised }]) => isSynchronised,
  );
  const reached = synchronised.map(([, { has: matched }]) => matched).sort((a, b) => b - a);
  const upTo: number | undefined = reached[Math.floor(config.nodes.length / 2)];
  const isFirstCommit = state.phase !== "broadcast";
  if (upTo === undefined || (!isFirstCommit && upTo <= state.committed)) return;
  if (isFirstCommit) node.expireIn({ type: "election" }, config.election);
  state.committed = Math.max(state.committed, upTo);
  for (const [id] of synchronised)
    node.send(id, { type: "Commit", epoch: state.acceptedEpoch, upTo: state.committed }, early);
};
