/**
 * A log of commands, the same on all nodes, that drives a state machine on each. One node leads: it takes all commands, and an entry
 * counts once a majority has it on disk. When the leader falls silent, another is elected.
 *
 * Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", 2014; pre-vote, reads, snapshots, membership
 *         and the transfer of leadership from Ongaro's thesis, "Consensus: Bridging Theory and Practice", 2014.
 * Spec:   specs/consensus/raft/, with the same names.
 */
import { dictionary } from "../../kit/fields.ts";
import {
  type clusterCommands,
  type clusterResults,
  isForCluster,
} from "../../kit/log/cluster-words.ts";
import { entriesFrom, entryAt, lastIndex, putAfter } from "../../kit/log/log.ts";
import { type Protocol, protocol, SOON } from "../../kit/protocol.ts";
import type { AnyStateMachine, Carrying, StateMachine } from "../../kit/replicated.ts";
import type { Variants } from "../../kit/schema.ts";
import type { Standing } from "../../runtime/status.ts";
import { told } from "./answers.ts";
import { readAhead, recordOf } from "./bundle.ts";
import { everyone, firstConfiguration, latest, mayStand } from "./configuration.ts";
import { beginTerm, countVote, isCurrent, isUpToDate, standForElection } from "./election.ts";
import { append, takePiece } from "./following.ts";
import { heartbeat, progress } from "./leading.ts";
import { change } from "./membership.ts";
import { commit, stored } from "./replication.ts";
import { ask, askAgain, flush, isRead, take, takeRead } from "./requests.ts";
import { install, receive, recordsOf, replace } from "./snapshots.ts";
import type { Peer, RaftNode, RaftState } from "./state.ts";
import { resign, transfer } from "./transfer.ts";
import { wordsOf } from "./words.ts";

const initial = (machine: AnyStateMachine, nodes: readonly string[]): RaftState => ({
  ...{ currentTerm: 0, votedFor: null, received: null },
  log: { base: { index: 0, term: 0 }, entries: [], configurations: [firstConfiguration(nodes)] },
  ...{
    role: "follower",
    leader: null,
    commitIndex: 0,
    kept: 0,
    machine: machine.initial(),
    answered: dictionary(),
  },
  ...{ votesGranted: [], waiting: dictionary(), asksAgain: false },
  ...{ peers: {}, round: 0, beat: 0, unheard: 0, reads: [], firstIndex: 0, underWay: dictionary() },
  ...{ snapshot: null, changes: [], transfer: null, gathered: null },
});

const standing = ({ role, leader, currentTerm, commitIndex, log, peers }: RaftState): Standing => ({
  role,
  ...(role === "leader" && {
    behind: Object.fromEntries(
      Object.entries(peers).map(([id, { matchIndex }]) => [id, lastIndex(log) - matchIndex]),
    ),
  }),
  also: { leader: leader ?? "none", term: currentTerm, committed: commitIndex },
});

const raftOf = (machine: AnyStateMachine) =>
  protocol(
    {
      name: `raft-${machine.name}`,
      version: 2,
      opens: [1],
      schema: wordsOf(machine),
      repeatable: true,
      shares: true,
    },
    {
      initial: ({ nodes }) => initial(machine, nodes),
      start: (node) => {
        const { index, members } = latest(node.state.log);
        if (index < 0) node.append({ type: "Members", members });
        node.expireIn({ type: "election" }, node.config.election);
      },
      members: ({ log }) => everyone(log),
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
        Entries: ({ log }, { prevLogIndex, entries }) => putAfter(log, prevLogIndex, entries),
        Bundles: ({ log }, { prevLogIndex, entries }) => putAfter(log, prevLogIndex, entries),
        Piece: (state, piece) => receive(state, piece),
        Installed: (state, snapshot) => install(state, machine, snapshot),
        Snapshot: (state, { snapshot }) =>
          replace(state, snapshot as Parameters<typeof replace>[1], latest(state.log)),
      },
      *checkpoint(state) {
        yield { type: "Term", term: state.currentTerm, votedFor: state.votedFor };
        yield* recordsOf(state);
        yield recordOf(state.commitIndex, entriesFrom(state.log, state.commitIndex + 1));
      },

      serve: (node, command, request) => ask(node, { request, command }),

      receive: {
        // Elections.
        PreVoteRequest: (node, { term, ...candidacy }, from) => {
          const { state } = node;
          // Whoever hears a leader wants no other.
          const granted =
            term > state.currentTerm && state.leader === null && isUpToDate(state, candidacy);
          node.send(from, {
            type: "PreVoteResponse",
            term: granted ? term : state.currentTerm,
            granted,
          });
        },
        PreVoteResponse: (node, { term, granted }, from) => {
          if (granted && term === node.state.currentTerm + 1) countVote(node, from, "preCandidate");
          else if (!granted) isCurrent(node, term);
        },
        RequestVoteRequest: (node, { term, ...candidacy }, from) => {
          const { state } = node;
          const granted =
            isCurrent(node, term) &&
            (state.votedFor ?? from) === from &&
            isUpToDate(state, candidacy);
          if (granted && state.votedFor === null)
            node.append({ type: "Term", term, votedFor: from });
          if (granted) node.expireIn({ type: "election" }, node.config.election);
          node.send(from, { type: "RequestVoteResponse", term: state.currentTerm, granted });
        },
        RequestVoteResponse: (node, { term, granted }, from) => {
          if (isCurrent(node, term) && granted) countVote(node, from, "candidate");
        },
        TimeoutNow: (node, { term }) => {
          if (
            isCurrent(node, term) &&
            node.state.role !== "leader" &&
            mayStand(node.state.log, node.self)
          )
            beginTerm(node);
        },

        // Followers.
        AppendEntriesRequest: (node, message, from) => append(node, machine, message, from),
        InstallSnapshotRequest: (node, message, from) => takePiece(node, message, from),
        Commit: (node, { index }, from) => {
          if (from === node.self) node.expireIn({ type: "commit", index }, SOON);
        },

        // The leader.
        AppendEntriesResponse: (node, { term, success, matchIndex, round }, from) => {
          const peer = answering(node, { term, round }, from);
          if (peer === undefined) return;
          if (success) stored(peer, matchIndex);
          // A refusal of what was sent before the last entries says nothing of them.
          else if (round >= peer.sentRound) goBack(peer, matchIndex);
          peer.nextIndex = Math.max(peer.nextIndex, peer.matchIndex + 1);
          progress(node, machine);
          // Its own disk is mostly the first to answer, and then it waits for the others.
          if (from === node.self)
            readAhead(entryAt(node.state.log, node.state.commitIndex + 1)?.bundle);
        },
        InstallSnapshotResponse: (node, { index, at, ...heard }, from) => {
          const peer = answering(node, heard, from);
          if (peer === undefined) return;
          // Of a piece that was sent twice, the second answer is no reason to send the next one twice.
          if (index === node.state.snapshot?.index && at !== peer.at)
            Object.assign(peer, { at, isBusy: false });
          progress(node, machine);
        },
        Resign: (node, _, from) => {
          if (from === node.self) resign(node);
        },

        // Requests.
        Ask: (node, { request, command, first }, via) => {
          const taken =
            first === undefined ? { request, command, via } : { request, command, via, first };
          if (node.state.role !== "leader") return;
          if (isRead(machine, command)) takeRead(node, taken);
          else if (!isForCluster(machine, command)) take(node, taken);
          else if (command.type === "transfer-leadership") transfer(node, taken);
          else change(node, taken);
        },
        Answer: (node, { request, result }) => told(node, request, result),
      },

      expire: {
        election: (node) => standForElection(node),
        heartbeat: (node) => heartbeat(node),
        askAgain: (node) => askAgain(node, machine),
        flush: (node) => flush(node),
        commit: (node, { index }) => commit(node, machine, index),
      },
      standing,
    },
  );

/** Back, never forward: of several refusals on their way, a late one could undo what the others achieved, for ever. */
const goBack = (peer: Peer, matchIndex: number): void => {
  peer.nextIndex = Math.min(peer.nextIndex, matchIndex + 1);
  peer.sentIndex = 0;
  peer.credit = 0;
};

/** What the leader knows of a node that answers it in its term. */
const answering = (
  node: RaftNode,
  { term, round }: { readonly term: number; readonly round: number },
  from: string,
) => {
  const { state } = node;
  if (!isCurrent(node, term) || state.role !== "leader") return undefined;
  const peer = state.peers[from];
  if (peer === undefined) return undefined;
  peer.silence = 0;
  peer.round = Math.max(peer.round, round);
  return peer;
};

type Words<Q extends Variants, A extends Variants> = Carrying<Q, A> & {
  /** What is asked of the cluster has answers of its own. Only the types are apart. */
  readonly beside: {
    readonly commands: typeof clusterCommands;
    readonly results: typeof clusterResults;
  };
};

/** Raft that carries this state machine. */
export const raft = <Q extends Variants, A extends Variants, S>(
  machine: StateMachine<Q, A, S>,
): Protocol<Words<Q, A>, RaftState> =>
  raftOf(machine) as unknown as Protocol<Words<Q, A>, RaftState>;

// For protocols that embed a Raft group.
export { type RaftState, wordsOf };
