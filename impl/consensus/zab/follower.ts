// The follower's side of Zab: adopting the leader's history and delivering committed transactions.
// The leader runs this code too.

import { answerIfKnown, logForwarder } from "../../kit/log/forwarding.ts";
import { applyOnce, requestKey } from "../../kit/log/sessions.ts";
import { chooseLogBase } from "../../kit/log/snapshot-transfer.ts";
import { loadReplica, type SavedReplica, saveReplica } from "../../kit/log/snapshots.ts";
import type { AnyStateMachine } from "../../kit/state-machine.ts";
import { type Ballot, isBefore, isSame } from "../ballot.ts";
import {
  dropUpTo,
  epochAt,
  epochEnds,
  lastZxid,
  type Transaction,
  transactionsAfter,
  type Zxid,
} from "./history.ts";
import type { ZabNode, ZabState } from "./schema.ts";

/** Returns whether the epoch is the promised one, and resets the election timer if so. */
export const acceptEpoch = (node: ZabNode, epoch: Ballot, from: string): boolean => {
  const { state, config } = node;
  const { acceptedEpoch } = state;
  if (isBefore(epoch, acceptedEpoch)) node.send(from, { type: "Conflict", acceptedEpoch });
  if (!isSame(epoch, acceptedEpoch)) return false;
  if (state.phase === "election") state.phase = "discovery";
  if (from !== node.self) node.expireIn({ type: "election" }, config.election);
  return true;
};

/** Tells the leader how far this node's history goes. */
export const sendAckEpoch = (node: ZabNode, epoch: Ballot, to: string): void => {
  const { currentEpoch, history } = node.state;
  node.send(to, { type: "AckEpoch", epoch, currentEpoch, ends: epochEnds(history) });
};

/**
 * Reports this node's progress. That waits for the disk, which may be busy with a checkpoint. So the
 * node also sends AckEpoch at once. From a synchronised follower, that is only a sign of life.
 */
export const answerHeartbeat = (node: ZabNode, epoch: Ballot, leader: string): void => {
  const { currentEpoch, history } = node.state;
  const last = lastZxid(history);
  if (node.isWriting)
    node.send(leader, { type: "AckEpoch", epoch, currentEpoch, ends: [last] }, { early: true });
  node.send(leader, { type: "Ack", epoch, upTo: last.at });
};

interface SyncHeader {
  readonly epoch: Ballot;
  /** The length of the leader's history when its epoch began. */
  readonly start: number;
}

/** Replaces this node's history after position `after` with a part of the leader's. */
export const onNewLeader = (
  node: ZabNode,
  {
    after,
    transactions,
    ...header
  }: SyncHeader & { readonly after: number; readonly transactions: Transaction[] },
  from: string,
): void => {
  const { state } = node;
  const { at } = lastZxid(state.history);
  const isNew = !isSame(state.currentEpoch, header.epoch);
  // There is a gap, because a duplicate of an earlier part has truncated the history again.
  if (isNew && after > at) return sendAckEpoch(node, header.epoch, from);
  // The part is older than a snapshot that reached the disk just before a crash.
  if (isNew && after < state.delivered) return sendAckEpoch(node, header.epoch, from);
  if (isNew && (after < at || transactions.length > 0))
    node.append({ type: "History", after, transactions });
  finishSynchronisation(node, header, from);
};

export interface Snapshot {
  readonly last: Zxid;
  readonly machine: unknown;
  readonly answered: unknown;
}

export const onSnapshot = (
  node: ZabNode,
  { snapshot, ...header }: SyncHeader & { readonly snapshot: Snapshot },
  from: string,
): void => {
  const { state } = node;
  // Never drop transactions that were acknowledged to this leader.
  const keptLength = isSame(state.currentEpoch, header.epoch)
    ? lastZxid(state.history).at
    : state.delivered;
  if (snapshot.last.at > keptLength) node.append({ type: "Delivered", snapshot, transactions: [] });
  finishSynchronisation(node, header, from);
};

/** Logs the epoch only once the history is complete, since it vouches for that history. */
const finishSynchronisation = (node: ZabNode, { epoch, start }: SyncHeader, from: string): void => {
  const { state } = node;
  const { at } = lastZxid(state.history);
  const isNew = !isSame(state.currentEpoch, epoch);
  if (isNew && at < start) return sendAckEpoch(node, epoch, from);
  if (isNew) node.append({ type: "CurrentEpoch", epoch });
  node.send(from, { type: "AckLeader", epoch, upTo: at });
};

/** Enters the broadcast phase, in which the leader takes requests. */
export const enterBroadcast = (node: ZabNode, leader: string): void => {
  const { state } = node;
  if (state.phase === "broadcast") return;
  state.phase = "broadcast";
  state.leader = leader;
  logForwarder.resendAll(node);
};

/** Applies committed transactions to the state machine. Returns whether there were any. */
export const deliver = (node: ZabNode, machine: AnyStateMachine, upTo: number): boolean => {
  const { state, config } = node;
  const { history } = state;
  const committed = transactionsAfter(
    history,
    state.delivered,
    Math.max(0, upTo - state.delivered),
  );
  for (const { request, command } of committed) {
    state.delivered++;
    applyOnce(state, machine, request, command);
    delete state.proposed[requestKey(request)];
    answerIfKnown(node, requestKey(request));
  }
  const isLong = state.delivered - history.base.at > 2 * config.keep;
  const last = chooseLogBase(state, isLong ? state.delivered - config.keep : 0);
  if (last > history.base.at) dropUpTo(history, last);
  return committed.length > 0;
};

export const createSnapshot = (
  state: ZabState,
  { machine, answered }: SavedReplica = saveReplica(state),
): Snapshot => ({
  last: { epoch: epochAt(state.history, state.delivered), at: state.delivered },
  machine,
  answered,
});

export const installSnapshot = (
  state: ZabState,
  machine: AnyStateMachine,
  { last, ...snapshot }: Snapshot,
  transactions: Transaction[],
): void => {
  Object.assign(state, loadReplica(state, machine, snapshot));
  state.history = { base: last, transactions };
  state.delivered = last.at;
};
