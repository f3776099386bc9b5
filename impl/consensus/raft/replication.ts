// The leader sends its log to the others, and commits what a majority has on disk.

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

/** Nothing is known of this node yet, but that it may have all that the leader has. */
export const trackFollower = ({ state }: RaftNode, id: string): void => {
  const nextIndex = lastIndex(state.log) + 1;
  state.peers[id] ??= {
    ...{ nextIndex, matchIndex: 0, sentIndex: 0, sentRound: 0, credit: 0 },
    ...{ round: 0, silence: 0, isBusy: false, at: 0 },
  };
};

/** Sends each node what it lacks. A new round goes to all, whether there are entries or not. */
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

/** Messages that may follow one that is not answered yet, and the entries that make one worth its own sync. */
const MAX_INFLIGHT = 3;
const MIN_PIPELINED_BATCH = 128;

/** It does not answer; or it has not stored what it was sent, and what is new can wait for that. */
const isPaused = (
  { state, config }: RaftNode,
  { matchIndex, sentIndex, silence, credit }: Peer,
): boolean => {
  if (silence > 1) return true;
  if (sentIndex <= matchIndex) return false;
  return (
    credit === 0 ||
    sentIndex >
      indexBefore(state.log, lastIndex(state.log), Math.min(MIN_PIPELINED_BATCH, config.batch))
  );
};

export const advanceMatchIndex = (peer: Peer, index: number): void => {
  if (index <= peer.matchIndex) return;
  peer.matchIndex = index;
  peer.credit = Math.min(peer.credit + 1, MAX_INFLIGHT);
};

/** Like any other node it counts once its log is on disk, which is when this arrives. */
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
  most: number,
): AppendEntriesRequest => {
  const { currentTerm: term, log, commitIndex, round } = state;
  const prevLogTerm = termAt(log, prevLogIndex);
  const entries = batchFrom(log, prevLogIndex + 1, most).map(undraft);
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

/** Gives the last message with entries, `sent` until now: nodes that are equally far get the same one, which is encoded once. */
const sendEntries = (
  node: RaftNode,
  id: string,
  peer: Peer,
  sent?: AppendEntriesRequest,
): AppendEntriesRequest | undefined => {
  const prevLogIndex = peer.nextIndex - 1;
  // Without entries it still asks whether those before have arrived: a refusal says which are to be sent again.
  const most = isPaused(node, peer) ? 0 : node.config.batch;
  const message =
    most > 0 && sent?.prevLogIndex === prevLogIndex
      ? sent
      : createAppendEntries(node, prevLogIndex, most);
  node.send(id, message, early);
  const { entries, round } = message;
  if (entries.length === 0) return sent;
  peer.credit = prevLogIndex === peer.matchIndex ? MAX_INFLIGHT : Math.max(0, peer.credit - 1);
  peer.sentIndex = prevLogIndex + entries.length;
  peer.sentRound = round;
  peer.nextIndex = peer.sentIndex + 1;
  return message;
};

/** The highest that more than half of all voters have reached. */
export const majorityValue = ({ state }: RaftNode, what: "matchIndex" | "round"): number => {
  const reached = listVoters(latestConfiguration(state.log)).map((id) => state.peers[id][what]);
  return reached.sort((a, b) => b - a)[Math.floor(reached.length / 2)];
};

/** Requests of one session in one entry. */
const MIN_REQUESTS_FOR_RING = 16;

/** Applies what is committed, and answers the clients of the leader's own entries. */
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
  // Whoever gets a snapshot needs all that follows it.
  const needed = snapshot?.index ?? commitIndex;
  if (needed <= log.base.index) return;
  const upTo = Math.min(indexBefore(log, commitIndex, config.keep), needed);
  for (let index = log.base.index + 1; index <= upTo; index++) state.kept -= countAt(log, index);
  dropUpTo(log, upTo);
};

/** A configuration is committed: those before it do not count any more. Whoever has left is told that it has. */
const commitConfiguration = (node: RaftNode): void => {
  const { log, peers, commitIndex } = node.state;
  const { index } = configurationAt(log.configurations, commitIndex);
  log.configurations = log.configurations.filter((one) => one.index >= index);
  if (node.state.role !== "leader") return;
  const members = allMembers(log);
  for (const id of Object.keys(peers)) {
    if (id === node.self || members.some((member) => member.id === id)) continue;
    if (peers[id].nextIndex > log.base.index) sendEntries(node, id, peers[id]);
    delete peers[id];
  }
};

/** A read is answered once a majority has confirmed that this node still leads, and what was committed then is applied. */
export const serveReads = (node: RaftNode, read: (asked: ReadIndex) => Tagged): void => {
  const { reads, commitIndex } = node.state;
  if (reads.length === 0) return;
  const round = majorityValue(node, "round");
  const waiting = reads.findIndex((read) => read.round > round || read.index > commitIndex);
  for (const asked of reads.splice(0, waiting < 0 ? reads.length : waiting))
    sendResult(node, asked.via, asked.request, read(asked));
};

/** @deprecated A snapshot as version 1 wrote it. See snapshots.ts. */
export const createVersion1Snapshot = ({
  commitIndex: index,
  log,
  machine,
  answered,
}: RaftNode["state"]) => ({
  ...{ index, term: termAt(log, index), machine, answered: withoutRings(answered) },
});
