/**
 * Raft: a replicated log of commands that drives a state machine on each node. One leader takes all
 * commands, and an entry is committed once a majority has it on disk. If the leader falls silent,
 * the others elect a new one.
 *
 * This file dispatches messages, timers and log records to the other parts:
 *
 * - election.ts: pre-vote, elections and role changes.
 * - requests.ts and results.ts: forwarding requests to the leader, and results back.
 * - replication.ts, leader.ts and follower.ts: replicating, committing and applying entries.
 * - snapshots.ts: catching up a follower whose missing entries have been compacted.
 * - membership.ts, configuration.ts and leadership-transfer.ts: changing the cluster.
 * - bundle.ts and request-table.ts: data structures that keep the request path fast.
 *
 * schema.ts declares the messages and records, and state.ts the state.
 *
 * Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", 2014.
 *         Pre-vote, reads, snapshots, membership and leadership transfer follow Ongaro's thesis,
 *         "Consensus: Bridging Theory and Practice", 2014.
 * Spec:   specs/consensus/raft/, with the same names.
 */
import { dictionary } from "../../kit/fields.ts";
import {
  type clusterCommands,
  type clusterResults,
  isClusterCommand,
} from "../../kit/log/cluster-commands.ts";
import { entriesFrom, entryAt, lastIndex, replaceAfter } from "../../kit/log/log.ts";
import { type Protocol, protocol, SOON } from "../../kit/protocol.ts";
import type { Variants } from "../../kit/schema.ts";
import type { AnyStateMachine, MachineSchema, StateMachine } from "../../kit/state-machine.ts";
import type { CoreStatus } from "../../runtime/status.ts";
import { createEntriesRecord, prefetchBundle } from "./bundle.ts";
import {
  allMembers,
  canCampaign,
  initialConfiguration,
  latestConfiguration,
} from "./configuration.ts";
import {
  becomeCandidate,
  becomePreCandidate,
  countVote,
  isUpToDate,
  observeTerm,
} from "./election.ts";
import { onAppendEntries, onInstallSnapshot } from "./follower.ts";
import { advanceLeader, onHeartbeatTimer } from "./leader.ts";
import { requestTransfer, resign } from "./leadership-transfer.ts";
import { requestMembershipChange } from "./membership.ts";
import { advanceCommitIndex, advanceMatchIndex } from "./replication.ts";
import {
  acceptRead,
  acceptWrite,
  flushBatch,
  isRead,
  retryRequests,
  submitRequest,
} from "./requests.ts";
import { deliverResult } from "./results.ts";
import { createRaftSchema } from "./schema.ts";
import {
  applySnapshotChunk,
  installSnapshot,
  restoreFromSnapshot,
  snapshotRecords,
} from "./snapshots.ts";
import type { Peer, RaftNode, RaftState } from "./state.ts";

const createInitialState = (machine: AnyStateMachine, nodes: readonly string[]): RaftState => ({
  currentTerm: 0,
  votedFor: null,
  received: null,
  log: { base: { index: 0, term: 0 }, entries: [], configurations: [initialConfiguration(nodes)] },
  role: "follower",
  leader: null,
  commitIndex: 0,
  kept: 0,
  machine: machine.initial(),
  answered: dictionary(),
  votesGranted: [],
  waiting: dictionary(),
  asksAgain: false,
  peers: {},
  round: 0,
  beat: 0,
  unheard: 0,
  reads: [],
  firstIndex: 0,
  underWay: dictionary(),
  snapshot: null,
  changes: [],
  transfer: null,
  gathered: null,
});

const describeStatus = ({
  role,
  leader,
  currentTerm,
  commitIndex,
  log,
  peers,
}: RaftState): CoreStatus => ({
  role,
  ...(role === "leader" && {
    behind: Object.fromEntries(
      Object.entries(peers).map(([id, { matchIndex }]) => [id, lastIndex(log) - matchIndex]),
    ),
  }),
  also: { leader: leader ?? "none", term: currentTerm, committed: commitIndex },
});

const createRaft = (machine: AnyStateMachine) =>
  protocol(
    {
      name: `raft-${machine.name}`,
      version: 2,
      opens: [1],
      schema: createRaftSchema(machine),
      repeatable: true,
      shares: true,
    },
    {
      initial: ({ nodes }) => createInitialState(machine, nodes),
      start: (node) => {
        const { index, members } = latestConfiguration(node.state.log);
        if (index < 0) node.append({ type: "Members", members });
        node.expireIn({ type: "election" }, node.config.election);
      },
      members: ({ log }) => allMembers(log),
      isServing: ({ leader }) => leader !== null,
      stopping: {
        message: { type: "Resign" },
        isDone: ({ role, transfer }) => role !== "leader" || transfer === null,
      },

      apply: {
        Term: (state, { term, votedFor }) => {
          state.currentTerm = term;
          state.votedFor = votedFor;
        },
        Members: ({ log }, { members }) => {
          log.configurations = [{ index: 0, members }];
        },
        Entries: ({ log }, { prevLogIndex, entries }) => replaceAfter(log, prevLogIndex, entries),
        Bundles: ({ log }, { prevLogIndex, entries }) => replaceAfter(log, prevLogIndex, entries),
        Piece: (state, piece) => applySnapshotChunk(state, piece),
        Installed: (state, snapshot) => installSnapshot(state, machine, snapshot),
        Snapshot: (state, { snapshot }) =>
          restoreFromSnapshot(
            state,
            snapshot as Parameters<typeof restoreFromSnapshot>[1],
            latestConfiguration(state.log),
          ),
      },
      *checkpoint(state) {
        yield { type: "Term", term: state.currentTerm, votedFor: state.votedFor };
        yield* snapshotRecords(state);
        yield createEntriesRecord(state.commitIndex, entriesFrom(state.log, state.commitIndex + 1));
      },

      serve: (node, command, request) => submitRequest(node, { request, command }),

      receive: {
        // Elections.
        PreVoteRequest: (node, { term, ...lastEntry }, from) => {
          const { state } = node;
          // A node that still has a leader refuses the pre-vote.
          const granted =
            term > state.currentTerm && state.leader === null && isUpToDate(state, lastEntry);
          node.send(from, {
            type: "PreVoteResponse",
            term: granted ? term : state.currentTerm,
            granted,
          });
        },
        PreVoteResponse: (node, { term, granted }, from) => {
          if (granted && term === node.state.currentTerm + 1) countVote(node, from, "preCandidate");
          else if (!granted) observeTerm(node, term);
        },
        RequestVoteRequest: (node, { term, ...lastEntry }, from) => {
          const { state } = node;
          const granted =
            observeTerm(node, term) &&
            (state.votedFor ?? from) === from &&
            isUpToDate(state, lastEntry);
          if (granted && state.votedFor === null)
            node.append({ type: "Term", term, votedFor: from });
          if (granted) node.expireIn({ type: "election" }, node.config.election);
          node.send(from, { type: "RequestVoteResponse", term: state.currentTerm, granted });
        },
        RequestVoteResponse: (node, { term, granted }, from) => {
          if (observeTerm(node, term) && granted) countVote(node, from, "candidate");
        },
        TimeoutNow: (node, { term }) => {
          if (
            observeTerm(node, term) &&
            node.state.role !== "leader" &&
            canCampaign(node.state.log, node.self)
          )
            becomeCandidate(node);
        },

        // Followers.
        AppendEntriesRequest: (node, message, from) =>
          onAppendEntries(node, machine, message, from),
        InstallSnapshotRequest: (node, message, from) => onInstallSnapshot(node, message, from),
        Commit: (node, { index }, from) => {
          if (from === node.self) node.expireIn({ type: "commit", index }, SOON);
        },

        // The leader.
        AppendEntriesResponse: (node, { term, success, matchIndex, round }, from) => {
          const peer = recordResponse(node, { term, round }, from);
          if (peer === undefined) return;
          if (success) advanceMatchIndex(peer, matchIndex);
          // Ignore a rejection from a round before the last entries were sent.
          else if (round >= peer.sentRound) rewindFollower(peer, matchIndex);
          peer.nextIndex = Math.max(peer.nextIndex, peer.matchIndex + 1);
          advanceLeader(node, machine);
          // The leader's own disk usually finishes first. Use the wait for the followers.
          if (from === node.self)
            prefetchBundle(entryAt(node.state.log, node.state.commitIndex + 1)?.bundle);
        },
        InstallSnapshotResponse: (node, { index, at, ...response }, from) => {
          const peer = recordResponse(node, response, from);
          if (peer === undefined) return;
          // A duplicate response must not cause the next chunk to be sent twice.
          if (index === node.state.snapshot?.index && at !== peer.at)
            Object.assign(peer, { at, isBusy: false });
          advanceLeader(node, machine);
        },
        Resign: (node, _, from) => {
          if (from === node.self) resign(node);
        },

        // Requests.
        Ask: (node, { request, command, first }, via) => {
          const accepted =
            first === undefined ? { request, command, via } : { request, command, via, first };
          if (node.state.role !== "leader") return;
          if (isRead(machine, command)) acceptRead(node, accepted);
          else if (!isClusterCommand(machine, command)) acceptWrite(node, accepted);
          else if (command.type === "transfer-leadership") requestTransfer(node, accepted);
          else requestMembershipChange(node, accepted);
        },
        Answer: (node, { request, result }) => deliverResult(node, request, result),
      },

      expire: {
        election: (node) => becomePreCandidate(node),
        heartbeat: (node) => onHeartbeatTimer(node),
        askAgain: (node) => retryRequests(node, machine),
        flush: (node) => flushBatch(node),
        commit: (node, { index }) => advanceCommitIndex(node, machine, index),
      },
      standing: describeStatus,
    },
  );

/** Never moves `nextIndex` forward, or late rejections could undo the progress indefinitely. */
const rewindFollower = (peer: Peer, matchIndex: number): void => {
  peer.nextIndex = Math.min(peer.nextIndex, matchIndex + 1);
  peer.sentIndex = 0;
  peer.credit = 0;
};

/** Records that a node has responded, and returns its progress if this node leads that term. */
const recordResponse = (
  node: RaftNode,
  { term, round }: { readonly term: number; readonly round: number },
  from: string,
) => {
  const { state } = node;
  if (!observeTerm(node, term) || state.role !== "leader") return undefined;
  const peer = state.peers[from];
  if (peer === undefined) return undefined;
  peer.silence = 0;
  peer.round = Math.max(peer.round, round);
  return peer;
};

type RaftSchema<Q extends Variants, A extends Variants> = MachineSchema<Q, A> & {
  /** Cluster commands have results of their own. This separation exists only in the types. */
  readonly beside: {
    readonly commands: typeof clusterCommands;
    readonly results: typeof clusterResults;
  };
};

/** Replicates a state machine with Raft. Pass the result to `start` or `connect`. */
export const raft = <Q extends Variants, A extends Variants, S>(
  machine: StateMachine<Q, A, S>,
): Protocol<RaftSchema<Q, A>, RaftState> =>
  createRaft(machine) as unknown as Protocol<RaftSchema<Q, A>, RaftState>;

// For protocols that embed a Raft group.
export { createRaftSchema as wordsOf, type RaftState };
