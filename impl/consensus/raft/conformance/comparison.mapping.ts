// Compares a Raft node with its server in specs/consensus/raft/raft-disk.ts: its memory, its disk, what
// it believes about other nodes, and everything that it sends.
import { termAt } from "../../../../specs/consensus/raft/log.ts";
import type { Mismatch } from "../../../../specs/language/index.ts";
import { compareAsJson } from "../../../kit/conformance/reference-machine.mapping.ts";
import { unwrapTransfer } from "../../../kit/conformance/snapshot-transfer.mapping.ts";
import { listMismatches } from "../../../kit/conformance/write-queue.mapping.ts";
import { latestConfiguration, listVoters } from "../../../kit/log/configuration.ts";
import { type Entry, lastIndex } from "../../../kit/log/log.ts";
import type { NodeId } from "../../../runtime/core.ts";
import type { Host, SendEffect, UpHost } from "../../../runtime/host.ts";
import type { RaftState } from "../state.ts";
import { getAnswer, type RaftClients } from "./clients.mapping.ts";
import {
  getCommitIndex,
  type RaftStep,
  type RaftTypes,
  type RaftView,
  type SpecServer,
  type SpecState,
} from "./raft-view.mapping.ts";

/** `disk` is the state that the node would have if it restarted now. */
export const compareNode = (
  view: RaftView,
  spec: SpecState,
  node: NodeId,
  host: Host<RaftTypes>,
  disk: RaftState,
): Mismatch[] => {
  const server = spec.server[view.toServer(node)];
  const owner = `server[${node}]`;
  const onDisk = comparePersistentState(view, node, `${owner}.disk`, disk, server.disk);
  if (!host.up) return onDisk;
  const { state } = host.core;
  const inMemory = comparePersistentState(view, node, owner, state, server);
  const volatile = listMismatches(owner, {
    // The spec has no pre-vote, so a pre-candidate counts as a follower.
    role: [state.role === "preCandidate" ? "follower" : state.role, server.role],
    commitIndex: [getCommitIndex(host), server.commitIndex],
  });
  return [...onDisk, ...inMemory, ...volatile, ...compareBeliefs(view, spec, node, state)];
};

const comparePersistentState = (
  view: RaftView,
  node: NodeId,
  owner: string,
  { currentTerm, votedFor, log }: RaftState,
  expected: SpecServer["disk"],
): Mismatch[] => {
  const { base } = log;
  const mismatches = listMismatches(owner, {
    currentTerm: [currentTerm, expected.currentTerm],
    votedFor: [votedFor, view.toNode(expected.votedFor)],
    "log.length": [lastIndex(log), expected.log.length],
    "snapshot.term": [base.term, base.index > 0 ? (expected.log[base.index - 1]?.term ?? 0) : 0],
  });
  mismatches.push(...compareEntries(view, `${owner}.log`, base.index, log.entries, expected.log));
  const voters = expected.log.at(-1)?.voters;
  if (voters === undefined) return mismatches;
  const configuration = latestConfiguration(log);
  const members = view.getMembers(expected.log, expected.log.length);
  // Until an entry lists the members, a node that was started to join knows only its peers.
  if (view.hasNewDisk(node) && !view.hasMembershipEntry(expected.log)) return mismatches;
  const match = view.matchingMembers.get(configuration.members);
  if (match?.voters === voters && match.members === members) return mismatches;
  const actual = listVoters(configuration);
  const nodes = view.toNodes(voters);
  if (actual.length !== nodes.length || !nodes.every((node) => actual.includes(node)))
    mismatches.push({
      field: `${owner}.voters`,
      implementation: actual.toSorted().join(),
      spec: nodes.toSorted().join(),
    });
  mismatches.push(...compareAsJson(`${owner}.members`, configuration.members, members));
  if (mismatches.length === 0 && isUnchangeable(configuration.members) && Object.isFrozen(voters))
    view.matchingMembers.set(configuration.members, { voters, members });
  return mismatches;
};

const isUnchangeable = (members: readonly object[]): boolean =>
  Object.isFrozen(members) && members.every(Object.isFrozen);

/** Reports the first entry that differs. Compaction bounds the number of entries. */
const compareEntries = (
  view: RaftView,
  field: string,
  prevLogIndex: number,
  entries: readonly Entry[],
  log: SpecServer["log"],
): Mismatch[] => {
  for (let k = 0; k < entries.length; k++) {
    const entry = entries[k];
    const expected = log[prevLogIndex + k];
    // A log that was replayed without some of its records may have a hole.
    if (
      entry !== undefined &&
      expected?.term === entry.term &&
      expected.value === view.toValue(entry)
    )
      continue;
    const spec = expected ? { term: expected.term, ...view.numbers.entries[expected.value] } : null;
    return [{ field: `${field}[${prevLogIndex + k + 1}]`, implementation: entry, spec }];
  }
  return [];
};

/** A node may know less than has been sent, but never more. */
function* compareBeliefs(
  view: RaftView,
  spec: SpecState,
  node: NodeId,
  { role, currentTerm, votesGranted, peers }: RaftState,
): Iterable<Mismatch> {
  if (role === "candidate") {
    const { votes } = spec.sent[currentTerm].candidate[view.toServer(node)];
    if (votesGranted.some((voter) => !view.toNodes([...votes]).includes(voter))) {
      const field = `server[${node}].votesGranted`;
      yield { field, implementation: votesGranted, spec: view.toNodes([...votes]) };
    }
  }
  if (role !== "leader") return;
  for (const [peer, { matchIndex }] of Object.entries(peers)) {
    const acknowledged = spec.sent[currentTerm].acknowledged[view.toServer(peer)];
    yield* requireAtMost(`server[${node}].matchIndex[${peer}]`, matchIndex, acknowledged);
  }
}

/** Checks the messages and replies that leave in this step, including ones held back earlier. */
export function* compareOutgoing(
  view: RaftView,
  clients: RaftClients,
  spec: SpecState,
  node: NodeId,
  before: Host<RaftTypes>,
  after: UpHost<RaftTypes>,
  step: RaftStep,
): Iterable<Mismatch> {
  const held = after.held.length > 0 ? new Set<unknown>(after.held) : undefined;
  for (const effect of [...before.held, ...step.effects]) {
    if (held?.has(effect)) continue;
    const answer = getAnswer(effect);
    if (answer) yield* clients.compareAnswer(node, answer);
    else if (effect.kind === "send") yield* compareMessage(view, spec, node, effect);
  }
}

/** Rejections, pre-votes and other messages that promise nothing are always allowed. */
function* compareMessage(
  view: RaftView,
  spec: SpecState,
  from: NodeId,
  { to, message: sent }: SendEffect<RaftTypes>,
): Iterable<Mismatch> {
  const message = unwrapTransfer(sent);
  const i = view.toServer(from);
  const owner = `${message.type}(${from} -> ${to})`;
  switch (message.type) {
    case "RequestVoteRequest": {
      const { votes, lastLogTerm, lastLogIndex } = spec.sent[message.term].candidate[i];
      return yield* listMismatches(owner, {
        isCandidate: [true, votes.has(i)],
        lastLogTerm: [message.lastLogTerm, lastLogTerm],
        lastLogIndex: [message.lastLogIndex, lastLogIndex],
      });
    }
    case "RequestVoteResponse": {
      if (!message.granted) return;
      const { votes } = spec.sent[message.term].candidate[view.toCandidate(to, message.term)];
      return yield* listMismatches(owner, { granted: [true, votes.has(i)] });
    }
    case "AppendEntriesRequest": {
      const { leaders, log, commitIndex } = spec.sent[message.term];
      const { prevLogIndex, prevLogTerm, entries } = message;
      yield* listMismatches(owner, {
        isLeader: [true, leaders.has(i)],
        prevLogTerm: [prevLogTerm, findTerm(log, prevLogIndex)],
      });
      yield* compareEntries(view, `${owner}.entries`, prevLogIndex, entries, log);
      return yield* requireAtMost(`${owner}.commitIndex`, message.commitIndex, commitIndex);
    }
    case "InstallSnapshotRequest": {
      const { leaders, log, commitIndex } = spec.sent[message.term];
      yield* listMismatches(owner, {
        isLeader: [true, leaders.has(i)],
        lastTerm: [message.lastTerm, findTerm(log, message.index)],
      });
      return yield* requireAtMost(`${owner}.index`, message.index, commitIndex);
    }
    case "AppendEntriesResponse": {
      if (!message.success) return;
      const acknowledged = spec.sent[message.term].acknowledged[i];
      return yield* requireAtMost(`${owner}.matchIndex`, message.matchIndex, acknowledged);
    }
  }
}

const findTerm = (log: SpecServer["log"], index: number): number | null =>
  index <= log.length ? termAt(log, index) : null;

const requireAtMost = (field: string, implementation: number, limit: number): Mismatch[] =>
  implementation <= limit ? [] : [{ field, implementation, spec: `at most ${limit}` }];
