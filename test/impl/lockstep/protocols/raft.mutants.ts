// Classic safety bugs of Raft implementations, in addition to those in
// ../../consensus/raft/raft.mutants.ts.
import { becomePreCandidate } from "../../../../impl/consensus/raft/election.ts";
import type { RaftNode, RaftState } from "../../../../impl/consensus/raft/state.ts";
import { latestConfiguration } from "../../../../impl/kit/log/configuration.ts";
import { entriesFrom, lastIndex, termAt } from "../../../../impl/kit/log/log.ts";
import type { ProtocolMutation } from "../../../../impl/kit/protocol.ts";
import type { Schema } from "../../../../impl/kit/schema.ts";
import { correctRaft } from "../../consensus/raft/raft.mutants.ts";

type Message = Readonly<Record<string, number>>;
type Handler = (node: RaftNode, message: Message, from: string) => void;

const handlers = correctRaft.receive as unknown as Readonly<Record<string, Handler>>;

/** Compares only the indexes, by giving the candidate's last entry the term of the voter's. */
const voteByLength =
  (type: string): Handler =>
  (node, message, from) => {
    const { log } = node.state;
    handlers[type](node, { ...message, lastLogTerm: termAt(log, lastIndex(log)) }, from);
  };

/** Credits a second copy of a vote to a node that has not voted. */
const countDuplicateVote: Handler = (node, message, from) => {
  const { votesGranted, log } = node.state;
  const other = latestConfiguration(log).members.find(({ id }) => !votesGranted.includes(id));
  const sender = message.granted && votesGranted.includes(from) && other ? other.id : from;
  handlers.RequestVoteResponse(node, message, sender);
};

const ignorePreviousTerm: Handler = (node, message, from) => {
  const ownTerm = termAt(node.state.log, message.prevLogIndex);
  const prevLogTerm = ownTerm < 0 ? message.prevLogTerm : ownTerm;
  handlers.AppendEntriesRequest(node, { ...message, prevLogTerm }, from);
};

const truncateAfterSnapshot: Handler = (node, message, from) => {
  const compacted = node.state.log.base.index;
  handlers.InstallSnapshotRequest(node, message, from);
  const { base, entries } = node.state.log;
  if (base.index > compacted && entries.length > 0)
    node.append({ type: "Entries", prevLogIndex: message.index, entries: [] });
};

/** Lets `corrupt` change the state after a snapshot is installed. It also gets the previous log. */
const afterSnapshot = (
  corrupt: (state: RaftState, oldLog: RaftState["log"], index: number) => void,
) => ({
  apply: {
    Installed: (state: RaftState, record: Message) => {
      const oldLog = state.log;
      correctRaft.apply.Installed(state, record as never);
      if (state.log !== oldLog) corrupt(state, oldLog, record.index);
    },
  },
});

/** The log and all replicas agree on a command that the client never sent. */
const forwardToOtherKey: Handler = (node, message, from) =>
  handlers.Ask(node, { ...message, command: { ...Object(message.command), key: "x" } }, from);

export const classicBugs = {
  "a log is up to date by its length alone": {
    receive: {
      PreVoteRequest: voteByLength("PreVoteRequest"),
      RequestVoteRequest: voteByLength("RequestVoteRequest"),
    },
  },
  "a vote is sent before it is on disk": { early: ["RequestVoteResponse"] },
  "a duplicated vote counts twice": { receive: { RequestVoteResponse: countDuplicateVote } },
  "the term of the previous entry is not compared": {
    receive: { AppendEntriesRequest: ignorePreviousTerm },
  },
  "a snapshot drops the entries that follow it": {
    receive: { InstallSnapshotRequest: truncateAfterSnapshot },
  },
  "a snapshot keeps the conflicting entries after it": afterSnapshot(({ log }, oldLog, index) => {
    if (termAt(oldLog, index) >= 0) log.entries = [...entriesFrom(oldLog, index + 1)];
  }),
  "a snapshot keeps an uncommitted membership change that it replaces": afterSnapshot(
    ({ log }, oldLog, index) => {
      const later = oldLog.configurations.filter((configuration) => configuration.index > index);
      log.configurations = [log.configurations[0], ...later];
    },
  ),
  "a snapshot loses the client sessions": afterSnapshot((state) => {
    state.answered = {};
  }),
  "a snapshot resets the store's version": afterSnapshot((state) => {
    state.machine = { ...(state.machine as object), version: 0 };
  }),
  "a forwarded command changes its key": { receive: { Ask: forwardToOtherKey } },
} as unknown as Readonly<Record<string, ProtocolMutation<Schema, RaftState>>>;

const ignoreJoinedAt =
  (handle: Handler): Handler =>
  (node, message, from) => {
    const { joinedAt } = node.state;
    node.state.joinedAt = null;
    handle(node, message, from);
    node.state.joinedAt = joinedAt;
  };

/** Bugs that need a member to be removed, and then added again with an empty disk. */
export const replacementBugs = {
  "a node with a new disk takes its predecessor's vote for its own": {
    receive: {
      PreVoteRequest: ignoreJoinedAt(handlers.PreVoteRequest),
      RequestVoteRequest: ignoreJoinedAt(handlers.RequestVoteRequest),
    },
    expire: { election: ignoreJoinedAt(becomePreCandidate) },
  },
  "a member that is added again keeps its old progress": {
    receive: {
      AppendEntriesResponse: (node: RaftNode, message: Message, from: string) => {
        const state: RaftState & { progress?: Record<string, number> } = node.state;
        const progress = (state.progress ??= {});
        for (const [id, peer] of Object.entries(state.peers)) {
          const key = `${id} in term ${state.currentTerm}`;
          progress[key] = peer.matchIndex = Math.max(peer.matchIndex, progress[key] ?? 0);
        }
        handlers.AppendEntriesResponse(node, message, from);
      },
    },
  },
  "a late response of a removed member counts for its successor": {
    receive: {
      AppendEntriesResponse: (node: RaftNode, message: Message, from: string) => {
        if (from in node.state.peers) node.state.peers[from].firstRound = 0;
        handlers.AppendEntriesResponse(node, message, from);
      },
    },
  },
} as unknown as Readonly<Record<string, ProtocolMutation<Schema, RaftState>>>;
