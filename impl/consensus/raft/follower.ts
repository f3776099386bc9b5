// A follower's handlers for AppendEntries and InstallSnapshot.

import { type Entry, indexBeforeConflict, termAt } from "../../kit/log/log.ts";
import { SOON } from "../../kit/protocol.ts";
import type { AnyStateMachine } from "../../kit/state-machine.ts";
import { createEntriesRecord } from "./bundle.ts";
import type { Member } from "./configuration.ts";
import { observeTerm, onLeaderContact } from "./election.ts";
import { advanceCommitIndex } from "./replication.ts";
import { receivedLength } from "./snapshots.ts";
import type { RaftNode } from "./state.ts";

interface AppendEntriesRequest {
  readonly term: number;
  readonly round: number;
  readonly prevLogIndex: number;
  readonly prevLogTerm: number;
  readonly entries: Entry[];
  readonly commitIndex: number;
}

export const onAppendEntries = (
  node: RaftNode,
  machine: AnyStateMachine,
  message: AppendEntriesRequest,
  from: string,
): void => {
  const { term, round, prevLogIndex, prevLogTerm, entries, commitIndex } = message;
  const { state } = node;
  const respond = (success: boolean, matchIndex: number) =>
    node.send(from, {
      type: "AppendEntriesResponse",
      term: state.currentTerm,
      round,
      success,
      matchIndex,
    });
  if (!observeTerm(node, term)) return respond(false, 0);
  onLeaderContact(node, from);
  const { log } = state;
  // Compacted entries are committed, so they match the leader's.
  const compacted = Math.max(0, log.base.index - prevLogIndex);
  if (compacted === 0 && termAt(log, prevLogIndex) !== prevLogTerm)
    return respond(false, indexBeforeConflict(log, prevLogIndex));
  // Write only from the first differing entry, so that a late message cannot truncate the log.
  const firstNew = entries.findIndex(
    (entry, i) => i >= compacted && termAt(log, prevLogIndex + i + 1) !== entry.term,
  );
  if (firstNew >= 0)
    node.append(createEntriesRecord(prevLogIndex + firstNew, entries.slice(firstNew)));
  const matchIndex = prevLogIndex + entries.length;
  const index = Math.min(commitIndex, matchIndex);
  // The leader waits for this write, so start it first and apply committed entries meanwhile.
  if (entries[firstNew]?.bundle !== undefined && index > state.commitIndex)
    node.expireIn({ type: "commit", index }, SOON);
  else advanceCommitIndex(node, machine, index);
  respond(true, matchIndex);
};

interface InstallSnapshotRequest {
  readonly term: number;
  readonly round: number;
  readonly index: number;
  readonly lastTerm: number;
  readonly members: readonly Member[];
  readonly at: number;
  readonly text: string;
  readonly isLast: boolean;
}

/** Stores one snapshot chunk. If it is out of order, tells the leader where to resume. */
export const onInstallSnapshot = (
  node: RaftNode,
  message: InstallSnapshotRequest,
  from: string,
): void => {
  const { term, round, index, lastTerm, members, at, text, isLast } = message;
  const { state } = node;
  const respond = (success: boolean, matchIndex: number) =>
    node.send(from, {
      type: "AppendEntriesResponse",
      term: state.currentTerm,
      round,
      success,
      matchIndex,
    });
  if (!observeTerm(node, term)) return respond(false, 0);
  onLeaderContact(node, from);
  if (index <= state.commitIndex) return respond(true, index);
  const isNext = at === receivedLength(state, message);
  if (isNext && text !== "") node.append({ type: "Piece", term, index, at, text });
  if (!isNext || !isLast) {
    node.send(from, {
      type: "InstallSnapshotResponse",
      term,
      round,
      index,
      at: receivedLength(state, message),
    });
    return;
  }
  node.append({ type: "Installed", index, term: lastTerm, members });
  respond(true, index);
};
