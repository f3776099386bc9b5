// Log replication: the leader sends entries with flow control, and every node applies the committed
// ones to its state machine and compacts its log.

import {
  batchFrom,
  countAt,
  dropUpTo,
  entryAt,
  indexBefore,
  lastIndex,
  termAt,
} from "../../kit/log/log.ts";
import { applyOnce, useRing, withoutRings } from "../../kit/log/sessions.ts";
import type { RequestId } from "../../kit/protocol.ts";
import type { Tagged } from "../../kit/schema.ts";
import type { AnyStateMachine } from "../../kit/state-machine.ts";
import { deepCopy, freezeDeeply, noCopy } from "../../kit/values.ts";
import { undraft } from "../../runtime/plain-data.ts";
import { hasBundles, unpackBundle } from "./bundle.ts";
import { allMembers, configurationAt, latestConfiguration, listVoters } from "./configuration.ts";
import { removeRequest } from "./request-table.ts";
import { markChangeStarted, sendResult } from "./results.ts";
import { sendSnapshotChunk } from "./snapshots.ts";
import { early, type Peer, type RaftNode, type ReadIndex } from "./state.ts";

/** Starts tracking a follower, assuming that its log matches ours (Raft paper, Figure 2). */
export const trackFollower = ({ state }: RaftNode, id: string): void => {
  const nextIndex = lastIndex(state.log) + 1;
  state.peers[id] ??= {
    nextIndex,
    matchIndex: 0,
    sentIndex: 0,
    sentRound: 0,
    credit: 0,
    round: 0,
    silence: 0,
    isBusy: false,
    at: 0,
  };
};

/** Sends each node what it lacks. A new round goes to all nodes, even without entries. */
export const replicate = (node: RaftNode, isNewRound: boolean): void => {
  const { state, self } = node;
  if (isNewRound) state.round++;
  const last = lastIndex(state.log);
  let sent: AppendEntriesRequest | undefined;
  for (const id in state.peers) {
    const peer = state.peers[id];
    if (!isNewRound && (peer.nextIndex > last || (id !== self && isPaused(node, peer)))) continue;
    if (id === self) acknowledgeOwnLog(node, peer);
    else if (peer.nextIndex <= state.log.base.index) sendSnapshotChunk(node, id, peer);
    else sent = sendEntries(node, id, peer, sent);
  }
};

/** The number of messages with entries that may follow an unacknowledged one. */
const MAX_INFLIGHT = 3;
/** A smaller batch is not worth its own fsync on the follower. */
const MIN_PIPELINED_BATCH = 128;

/** Flow control: whether the leader holds new entries back from this follower. */
const isPaused = (
  { state, config }: RaftNode,
  { matchIndex, sentIndex, silence, credit }: Peer,
): boolean => {
  if (silence > 1) return true;
  const hasInflight = sentIndex > matchIndex;
  if (!hasInflight) return false;
  if (credit === 0) return true;
  const batch = Math.min(MIN_PIPELINED_BATCH, config.batch);
  const hasFullBatch = sentIndex <= indexBefore(state.log, lastIndex(state.log), batch);
  return !hasFullBatch;
};

export const advanceMatchIndex = (peer: Peer, index: number): void => {
  if (index <= peer.matchIndex) return;
  peer.matchIndex = index;
  peer.credit = Math.min(peer.credit + 1, MAX_INFLIGHT);
};

/** The leader counts like any follower: this message arrives once its own log is durable. */
const acknowledgeOwnLog = (node: RaftNode, peer: Peer): void => {
  const { currentTerm: term, log, round } = node.state;
  const matchIndex = lastIndex(log);
  node.send(node.self, { type: "AppendEntriesResponse", term, round, success: true, matchIndex });
  peer.nextIndex = matchIndex + 1;
};

type AppendEntriesRequest = Extract<
  Parameters<RaftNode["send"]>[1],
  { readonly type: "AppendEntriesRequest" }
>;

const createAppendEntries = (
  { state }: RaftNode,
  prevLogIndex: number,
  maxCommands: number,
): AppendEntriesRequest => {
  const { currentTerm: term, log, commitIndex, round } = state;
  const prevLogTerm = termAt(log, prevLogIndex);
  const entries = batchFrom(log, prevLogIndex + 1, maxCommands).map(undraft);
  const message: AppendEntriesRequest = {
    type: "AppendEntriesRequest",
    term,
    round,
    prevLogIndex,
    prevLogTerm,
    entries,
    commitIndex,
  };
  return freezeDeeply(hasBundles(entries) ? Object.assign(message, { bundles: true }) : message);
};

/**
 * Sends AppendEntries to one follower. It takes and returns the last message that had entries, so
 * that followers at the same index share one message, which is encoded only once.
 */
const sendEntries = (
  node: RaftNode,
  id: string,
  peer: Peer,
  sent?: AppendEntriesRequest,
): AppendEntriesRequest | undefined => {
  const prevLogIndex = peer.nextIndex - 1;
  // A paused follower gets an empty message. Its rejection tells which entries were lost.
  const maxCommands = isPaused(node, peer) ? 0 : node.config.batch;
  const message =
    maxCommands > 0 && sent?.prevLogIndex === prevLogIndex
      ? sent
      : createAppendEntries(node, prevLogIndex, maxCommands);
  node.send(id, message, early);
  const { entries, round } = message;
  if (entries.length === 0) return sent;
  peer.credit = prevLogIndex === peer.matchIndex ? MAX_INFLIGHT : Math.max(0, peer.credit - 1);
  peer.sentIndex = prevLogIndex + entries.length;
  peer.sentRound = round;
  peer.nextIndex = peer.sentIndex + 1;
  return message;
};

/** Returns the highest value that a majority of the voters has reached. */
export const majorityValue = ({ state }: RaftNode, field: "matchIndex" | "round"): number => {
  const reached = listVoters(latestConfiguration(state.log)).map((id) => state.peers[id][field]);
  return reached.sort((a, b) => b - a)[Math.floor(reached.length / 2)];
};

/** A session with this many requests in one entry keeps its results in a faster ring buffer. */
const MIN_REQUESTS_FOR_RING = 16;

/** Applies the entries up to `index`. The leader also sends the results to its clients. */
export const advanceCommitIndex = (
  node: RaftNode,
  machine: AnyStateMachine,
  index: number,
): void => {
  const { state, config } = node;
  while (state.commitIndex < index) {
    const entry = entryAt(state.log, ++state.commitIndex);
    if (entry?.members !== undefined) {
      commitConfiguration(node);
      if (entry.request !== undefined) markChangeStarted(state, entry.request);
    }
    state.kept += entry?.count ?? 1;
    if (entry?.command !== undefined && entry.request !== undefined)
      applyCommand(node, machine, entry.request, deepCopy(entry.command));
    if (entry?.bundle !== undefined)
      for (const [session, requests] of unpackBundle(entry.bundle)) {
        if (requests.length >= MIN_REQUESTS_FOR_RING) useRing(state.answered, session);
        for (const [seq, command] of requests)
          applyCommand(node, machine, { session, seq }, command);
      }
  }
  if (state.kept > 2 * config.keep) compactLog(node);
};

const applyCommand = (
  node: RaftNode,
  machine: AnyStateMachine,
  request: RequestId,
  command: Tagged,
): void => {
  const { state } = node;
  const result = applyOnce(state, machine, request, command, noCopy);
  if (state.role !== "leader") return;
  const via = removeRequest(state.underWay, request);
  if (via !== undefined && result !== undefined) sendResult(node, via, request, result);
};

const compactLog = ({ state, config }: RaftNode): void => {
  const { log, snapshot, commitIndex } = state;
  // A follower that is receiving a snapshot needs all entries after it.
  const needed = snapshot?.index ?? commitIndex;
  if (needed <= log.base.index) return;
  const upTo = Math.min(indexBefore(log, commitIndex, config.keep), needed);
  for (let index = log.base.index + 1; index <= upTo; index++) state.kept -= countAt(log, index);
  dropUpTo(log, upTo);
};

/** Drops the configurations before a committed one, and tells removed members of the commit. */
const commitConfiguration = (node: RaftNode): void => {
  const { log, peers, commitIndex } = node.state;
  const { index } = configurationAt(log.configurations, commitIndex);
  log.configurations = log.configurations.filter((configuration) => configuration.index >= index);
  if (node.state.role !== "leader") return;
  const members = allMembers(log);
  for (const id of Object.keys(peers)) {
    if (id === node.self || members.some((member) => member.id === id)) continue;
    if (peers[id].nextIndex > log.base.index) sendEntries(node, id, peers[id]);
    delete peers[id];
  }
};

/** Answers the reads whose round a majority has confirmed and whose index has been applied. */
export const serveReads = (node: RaftNode, read: (pending: ReadIndex) => Tagged): void => {
  const { reads, commitIndex } = node.state;
  if (reads.length === 0) return;
  const round = majorityValue(node, "round");
  const firstUnready = reads.findIndex((read) => read.round > round || read.index > commitIndex);
  for (const pending of reads.splice(0, firstUnready < 0 ? reads.length : firstUnready))
    sendResult(node, pending.via, pending.request, read(pending));
};

/** @deprecated Returns a snapshot in the format of version 1. See snapshots.ts. */
export const createVersion1Snapshot = ({
  commitIndex: index,
  log,
  machine,
  answered,
}: RaftNode["state"]) => ({
  index,
  term: termAt(log, index),
  machine,
  answered: withoutRings(answered),
});
