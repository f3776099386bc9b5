// Leader election and the transitions between roles. A node that times out runs a pre-vote first,
// and begins a new term only if it could win.
import { dictionary } from "../../kit/fields.ts";
import { lastIndex, termAt } from "../../kit/log/log.ts";
import type { Tagged } from "../../kit/schema.ts";
import {
  allMembers,
  canCampaign,
  isMajority,
  latestConfiguration,
  listVoters,
} from "./configuration.ts";
import { replicate, trackFollower } from "./replication.ts";
import { resendRequests } from "./requests.ts";
import { sendResult } from "./results.ts";
import type { RaftNode, RaftState } from "./state.ts";

interface LastLogEntry {
  readonly lastLogTerm: number;
  readonly lastLogIndex: number;
}

const lastLogEntry = ({ log }: RaftState): LastLogEntry => ({
  lastLogTerm: termAt(log, lastIndex(log)),
  lastLogIndex: lastIndex(log),
});

/** The election restriction, which ensures that a leader has all committed entries. */
export const isUpToDate = (
  state: RaftState,
  { lastLogTerm, lastLogIndex }: LastLogEntry,
): boolean => {
  const own = lastLogEntry(state);
  return (
    lastLogTerm > own.lastLogTerm ||
    (lastLogTerm === own.lastLogTerm && lastLogIndex >= own.lastLogIndex)
  );
};

/** Starts a pre-vote after an election timeout. */
export const becomePreCandidate = (node: RaftNode): void => {
  const { state } = node;
  state.leader = null;
  if (!canCampaign(state.log, node.self)) return;
  state.role = "preCandidate";
  state.votesGranted = [];
  node.expireIn({ type: "election" }, node.config.election);
  const message = {
    type: "PreVoteRequest",
    term: state.currentTerm + 1,
    ...lastLogEntry(state),
  } as const;
  node.sendAll(listVoters(latestConfiguration(state.log)), message);
};

export const becomeCandidate = (node: RaftNode): void => {
  const { state } = node;
  node.append({ type: "Term", term: state.currentTerm + 1, votedFor: node.self });
  state.role = "candidate";
  state.leader = null;
  state.votesGranted = [];
  node.expireIn({ type: "election" }, node.config.election);
  const message = {
    type: "RequestVoteRequest",
    term: state.currentTerm,
    ...lastLogEntry(state),
  } as const;
  node.sendAll(listVoters(latestConfiguration(state.log)), message);
};

/** Counts a pre-vote or a vote, and moves on to the next role on reaching a majority. */
export const countVote = (
  node: RaftNode,
  from: string,
  role: "preCandidate" | "candidate",
): void => {
  const { state } = node;
  if (state.role !== role || state.votesGranted.includes(from)) return;
  state.votesGranted.push(from);
  if (!isMajority(latestConfiguration(state.log), state.votesGranted)) return;
  if (role === "preCandidate") becomeCandidate(node);
  else becomeLeader(node);
};

const becomeLeader = (node: RaftNode): void => {
  const { state, config } = node;
  const prevLogIndex = lastIndex(state.log);
  state.role = "leader";
  state.leader = node.self;
  state.firstIndex = prevLogIndex + 1;
  state.unheard = 0;
  state.beat = state.round;
  state.transfer = null;
  state.peers = {};
  for (const { id } of allMembers(state.log)) trackFollower(node, id);
  trackFollower(node, node.self);
  // Committing this empty entry also commits the entries of earlier terms.
  node.append({ type: "Entries", prevLogIndex, entries: [{ term: state.currentTerm }] });
  node.cancel({ type: "election" });
  node.expireIn({ type: "heartbeat" }, config.heartbeat);
  replicate(node, true);
  resendRequests(node);
};

/** Steps down on seeing a higher term. Returns whether `term` is now the current term. */
export const observeTerm = (node: RaftNode, term: number): boolean => {
  const { state } = node;
  if (term > state.currentTerm) {
    node.append({ type: "Term", term, votedFor: null });
    becomeFollower(node, null);
  }
  return term === state.currentTerm;
};

/** Drops any leader state, and resends pending requests if there is a new leader. */
export const becomeFollower = (node: RaftNode, leader: string | null): void => {
  const { state } = node;
  if (state.role === "leader") {
    node.cancel({ type: "heartbeat" });
    node.expireIn({ type: "election" }, node.config.election);
    state.reads = [];
    state.gathered = null;
    state.underWay = dictionary();
    state.changes = [];
    state.snapshot = null;
  }
  if (leader !== null) completeTransfer(node, leader);
  const isNewLeader = leader !== null && state.leader !== leader;
  state.role = "follower";
  state.leader = leader;
  if (isNewLeader) resendRequests(node);
};

/** Reports the new leader to the client that requested a leadership transfer, if any. */
const completeTransfer = (node: RaftNode, leader: string): void => {
  const requester = node.state.transfer?.asked;
  if (requester)
    sendResult(node, requester.via, requester.request, { type: "leader", id: leader } as Tagged);
  node.state.transfer = null;
};

/** Handles any message from the current leader: follows it and resets the election timer. */
export const onLeaderContact = (node: RaftNode, leader: string): void => {
  becomeFollower(node, leader);
  node.expireIn({ type: "election" }, node.config.election);
};
