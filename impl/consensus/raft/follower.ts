// What a follower does with the log of its leader.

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
  const answer = (success: boolean, matchIndex: number) =>
    node.send(from, {
      type: "AppendEntriesResponse",
      term: state.currentTerm,
      round,
      success,
      matchIndex,
    });
  if (!observeTerm(node, term)) return answer(false, 0);
  onLeaderContact(node, from);
  const { log } = state;
  // What was dropped is committed, and so the same everywhere.
  const known = Math.max(0, log.base.index - prevLogIndex);
  if (known === 0 && termAt(log, prevLogIndex) !== prevLogTerm)
    return answer(false, indexBeforeConflict(log, prevLogIndex));
  // A late message may tell less than is known already: only what differs is written, and drops what followed.
  const fresh = entries.findIndex(
    (entry, i) => i >= known && termAt(log, prevLogIndex + i + 1) !== entry.term,
  );
  if (fresh >= 0) node.append(createEntriesRecord(prevLogIndex + fresh, entries.slice(fresh)));
  const matchIndex = prevLogIndex + entries.length;
  const index = Math.min(commitIndex, matchIndex);
  // The leader waits for this write. So start it first, and apply the committed entries while it runs.
  if (entries[fresh]?.bundle !== undefined && index > state.commitIndex)
    node.expireIn({ type: "commit", index }, SOON);
  else advanceCommitIndex(node, machine, index);
  answer(true, matchIndex);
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

/** A piece of a snapshot. One that does not follow what is there is not taken, and the leader is told where to go on. */
export const onInstallSnapshot = (
  node: RaftNode,
  message: InstallSnapshotRequest,
  from: string,
): void => {
  const { term, round, index, lastTerm, members, at, text, isLast } = message;
  const { state } = node;
  const answer = (success: boolean, matchIndex: number) =>
    node.send(from, {
      type: "AppendEntriesResponse",
      term: state.currentTerm,
      round,
      success,
      matchIndex,
    });
  if (!observeTerm(node, term)) return answer(false, 0);
  onLeaderContact(node, from);
  if (index <= state.commitIndex) return answer(true, index);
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
  answer(true, index);
};
