// Who leads. A node that hears no leader first asks whether it would be elected, and only then begins a new term.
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

/** Whoever has all committed entries is at least as up to date as a majority. */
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

/** No leader was heard for a while. */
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

/** A vote, or the promise of one, for the role that this node is in. */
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
  node.append({ type: "Entries", prevLogIndex, entries: [{ term: state.currentTerm }] });
  node.cancel({ type: "election" });
  node.expireIn({ type: "heartbeat" }, config.heartbeat);
  replicate(node, true);
  resendRequests(node);
};

/** Whether a message is of this node's term, which is never behind one that it hears of. */
export const observeTerm = (node: RaftNode, term: number): boolean => {
  const { state } = node;
  if (term > state.currentTerm) {
    node.append({ type: "Term", term, votedFor: null });
    becomeFollower(node, null);
  }
  return term === state.currentTerm;
};

/** From here on this node leads nobody. */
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
  const isNews = leader !== null && state.leader !== leader;
  state.role = "follower";
  state.leader = leader;
  if (isNews) resendRequests(node);
};

/** Tells who wanted another leader that there is one. */
const completeTransfer = (node: RaftNode, leader: string): void => {
  const asked = node.state.transfer?.asked;
  if (asked) sendResult(node, asked.via, asked.request, { type: "leader", id: leader } as Tagged);
  node.state.transfer = null;
};

/** The leader of this node's term says something. */
export const onLeaderContact = (node: RaftNode, leader: string): void => {
  becomeFollower(node, leader);
  node.expireIn({ type: "election" }, node.config.election);
};
