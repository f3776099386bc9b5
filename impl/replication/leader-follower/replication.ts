// The leader's log on all nodes: the leader sends what a follower lacks, and the follower drops what the leader does not have.

import {
  dropUpTo,
  type Entry,
  entriesFrom,
  entryAt,
  indexBeforeConflict,
  lastIndex,
  termAt,
} from "../../kit/log/log.ts";
import { applyOnce, requestKey } from "../../kit/log/sessions.ts";
import { type LongJson, stringifyLong } from "../../kit/long-json.ts";
import type { RequestId } from "../../kit/protocol.ts";
import type { Tagged } from "../../kit/schema.ts";
import type { AnyStateMachine } from "../../kit/state-machine.ts";
import { acceptLeader } from "./failover.ts";
import type { LeaderFollowerNode, LeaderFollowerState } from "./schema.ts";

interface LogPosition {
  readonly index: number;
  readonly epoch: number;
}

/** Heartbeats after which a state that was not taken is sent again. */
const SNAPSHOT_RETRY_HEARTBEATS = 20;

// The leader.

/** Writes an entry. That of a new leader has no command: what earlier leaders wrote is acknowledged with it. */
export const appendEntry = (
  node: LeaderFollowerNode,
  asked?: { readonly request: RequestId; readonly command: Tagged },
): void => {
  const { state, self } = node;
  const after = lastIndex(state.log);
  node.append({ type: "Entries", after, entries: [{ term: state.epoch, ...asked }] });
  // To itself, once it is on disk.
  node.send(self, { type: "Stored", epoch: state.epoch, index: after + 1 });
  for (const id of Object.keys(state.peers)) if (id !== self) replicateTo(node, id);
};

const replicateTo = (node: LeaderFollowerNode, id: string): void => {
  const { state, config } = node;
  const { log, epoch, committed } = state;
  const peer = state.peers[id];
  if (peer.sent < log.base.index) return sendSnapshot(node, id);
  const previous = { index: peer.sent, epoch: termAt(log, peer.sent) };
  const entries = entriesFrom(log, peer.sent + 1, config.batch);
  node.send(id, { type: "Append", epoch, previous, entries, committed });
  peer.sent += entries.length;
};

const sendSnapshot = (node: LeaderFollowerNode, id: string): void => {
  const { state } = node;
  const peer = state.peers[id];
  if (peer.busy > 0) return;
  const { at, ...json } = takeSnapshot(state);
  node.send(id, { type: "Install", epoch: state.epoch, at, ...json });
  Object.assign(peer, { sent: at.index, busy: SNAPSHOT_RETRY_HEARTBEATS });
};

export const takeSnapshot = ({ log, committed, machine, answered }: LeaderFollowerState) => ({
  at: { index: committed, epoch: termAt(log, committed) },
  ...stringifyLong([machine, answered]),
});

/** A follower that lacks something answers that its log differs. */
export const sendHeartbeats = (node: LeaderFollowerNode): void => {
  const { state, self, config } = node;
  if (state.role !== "leader") return;
  const { log, epoch, committed } = state;
  const previous = { index: lastIndex(log), epoch: termAt(log, lastIndex(log)) };
  for (const [id, peer] of Object.entries(state.peers)) {
    if (id === self) continue;
    peer.busy = Math.max(0, peer.busy - 1);
    node.send(id, { type: "Append", epoch, previous, entries: [], committed });
  }
  node.expireIn({ type: "heartbeat" }, config.heartbeat);
};

export const onStored = (
  node: LeaderFollowerNode,
  machine: AnyStateMachine,
  index: number,
  from: string,
): void => {
  const { state, self } = node;
  const peer = state.peers[from];
  peer.stored = Math.max(peer.stored, index);
  peer.busy = 0;
  if (from !== self && peer.sent < lastIndex(state.log)) replicateTo(node, from);
  const all = Object.values(state.peers).map((one) => one.stored);
  const enough = all.sort((one, other) => other - one)[state.copies - 1];
  // Copies of an earlier leader's entry do not count: a log without it can be the more advanced one.
  if (enough <= state.committed || termAt(state.log, enough) !== state.epoch) return;
  applyCommitted(node, machine, enough);
  for (const id of Object.keys(state.peers)) if (id !== self) replicateTo(node, id);
};

export const onDiffers = (node: LeaderFollowerNode, index: number, from: string): void => {
  node.state.peers[from].sent = Math.min(index, lastIndex(node.state.log));
  replicateTo(node, from);
};

// Followers.

interface AppendMessage {
  readonly epoch: number;
  readonly previous: LogPosition;
  readonly entries: readonly Entry[];
  readonly committed: number;
}

export const onAppend = (
  node: LeaderFollowerNode,
  machine: AnyStateMachine,
  message: AppendMessage,
  from: string,
): void => {
  const { epoch, previous, entries, committed } = message;
  if (!acceptLeader(node, epoch, from)) return;
  const { state } = node;
  const upTo = previous.index + entries.length;
  if (upTo > state.agreed) {
    const index = mergeEntries(node, previous, entries);
    if (index !== undefined) return node.send(from, { type: "Differs", epoch, index });
    state.agreed = upTo;
  }
  applyCommitted(node, machine, Math.min(committed, state.agreed));
  node.send(from, { type: "Stored", epoch, index: state.agreed });
};

/** Takes the entries, and drops only what differs: the rest may be acknowledged. Otherwise says where the logs may agree. */
const mergeEntries = (
  node: LeaderFollowerNode,
  previous: LogPosition,
  entries: readonly Entry[],
): number | undefined => {
  const { log, committed } = node.state;
  const { index } = previous;
  if (termAt(log, index) !== previous.epoch)
    return index <= committed ? -1 : Math.max(committed, indexBeforeConflict(log, index));
  const same = entries.findIndex(({ term }, i) => termAt(log, index + 1 + i) !== term);
  if (same === -1) return undefined;
  // What is applied cannot be taken back. Only an asynchronous leader can have lost it.
  if (index + same < committed) return -1;
  node.append({ type: "Entries", after: index + same, entries: entries.slice(same) as never });
  return undefined;
};

export const onInstall = (
  node: LeaderFollowerNode,
  message: { epoch: number; at: LogPosition } & LongJson,
  from: string,
): void => {
  const { epoch, at, text, more } = message;
  if (!acceptLeader(node, epoch, from)) return;
  const { state } = node;
  const { base } = state.log;
  // It may come late, when the log is further already.
  const isNew =
    at.index <= base.index ? at.epoch > base.term : at.epoch !== termAt(state.log, at.index);
  if (!isNew) return node.send(from, { type: "Differs", epoch, index: state.committed });
  node.append({ type: "Installed", at, text, ...(more && { more }) });
  state.agreed = at.index;
  node.send(from, { type: "Stored", epoch, index: at.index });
};

// All.

/** Does what is acknowledged, and answers the clients that have asked this node. */
const applyCommitted = (node: LeaderFollowerNode, machine: AnyStateMachine, upTo: number): void => {
  const { state, config } = node;
  while (state.committed < upTo) {
    const { request, command } = entryAt(state.log, ++state.committed) as Entry;
    if (request === undefined || command === undefined) continue;
    const result = applyOnce(state, machine, request, command);
    const name = requestKey(request);
    delete state.underWay[name];
    if (!(name in state.waiting)) continue;
    delete state.waiting[name];
    if (result !== undefined) node.reply(request, result as never);
  }
  if (state.committed - state.log.base.index > 2 * config.keep)
    dropUpTo(state.log, state.committed - config.keep);
};
