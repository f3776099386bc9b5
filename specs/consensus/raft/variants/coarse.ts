/**
 * Raft in coarse steps. An election is one step, and so is the whole exchange in which a leader replicates one entry to one
 * server. Without messages in flight, the model is small enough for five servers or several terms.
 *
 * Source:     Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", USENIX ATC 2014, section 5.
 * Simplified: No message is delayed, and no election fails. A leader knows at once where a follower's log differs from its own.
 *             A deposed leader steps down only when it votes, hears from its successor, or crashes.
 */
import { spec, subsets, subsetsOfSize } from "../../../language/index.ts";
import { initOf, variantOf } from "../../../variant.ts";
import { becomeFollower, describeEnd, hasEntry, isUpToDate, storeEntries } from "../raft.ts";
import { createQuorumRule, type Membership } from "./configuration.ts";
import type { Raft } from "./extend.ts";

export const withCoarseSteps = (raft: Raft, constants: Membership) => {
  const Server = raft.state.server.keys;
  const Term = raft.state.history.fields.leaders.keys;
  const Voters = constants.membership === undefined ? subsetsOfSize(Server, Math.floor(Server.size / 2) + 1) : subsets(Server);
  const isQuorum = createQuorumRule(Server, constants);
  // `elect` and `replicate` replace the actions that are named here.
  const {
    timeout,
    requestVote,
    grantVote,
    refuseVote,
    handleRequestVoteResponse,
    becomeLeader,
    appendEntries,
    heartbeat,
    acceptAppendEntriesRequest,
    rejectAppendEntriesRequest,
    handleAppendEntriesResponse,
    handleAppendEntriesRefusal,
    updateTerm,
    returnToFollowerState,
    dropStaleResponse,
    ...localActions
  } = raft.actions;

  const variant = spec({
    name: "raft",
    state: raft.state,
    symmetric: [Server],
    init: initOf(raft),

    actions: {
      ...localActions,

      /**
       * A server is elected by a minimal majority. It may skip terms, since other elections may have failed in between. Any
       * other server that might have voted learns the term later, from the leader.
       */
      elect: {
        params: { i: Server, term: Term, voters: Voters },
        by: "i",
        guard: {
          candidate: (s, { i, term, voters }) =>
            s.server[i].role !== "leader" && s.server[i].currentTerm < term && voters.includes(i),
          quorum: (s, { i, voters }) => isQuorum(s.server[i].log, (j) => voters.includes(j)),
          bare: (s, { i, voters }) =>
            voters.every((k) => k === i || !isQuorum(s.server[i].log, (j) => j !== k && voters.includes(j))),
          sameTerm: (s, { term, voters }) => voters.every((j) => s.server[j].currentTerm < term),
          /** Only a lease keeps a server from voting. See leases.ts. */
          free: () => true,
          upToDate: (s, { i, voters }) => voters.every((j) => isUpToDate(describeEnd(s.server[i].log), s.server[j].log)),
        },
        effect: (s, { i, term, voters }) => {
          for (const j of voters) {
            s.server[j].currentTerm = term;
            s.server[j].votedFor = i;
            becomeFollower(s.server[j], Server);
          }
          s.server[i].role = "leader";
          s.history.leaders[term].add(i);
        },
      },

      /** A server receives the leader's term, its commit index and the next missing entry, if there is one. */
      replicate: {
        params: { i: Server, j: Server },
        by: "i",
        guard: (s, { i, j }) => s.server[i].role === "leader" && i !== j && s.server[j].currentTerm <= s.server[i].currentTerm,
        effect: (s, { i, j }) => {
          const { currentTerm, log, commitIndex, matchIndex } = s.server[i];
          const other = s.server[j];
          if (other.currentTerm < currentTerm) other.votedFor = null;
          other.currentTerm = currentTerm;
          becomeFollower(other, Server);
          const agreed = other.log.findLastIndex(({ term }, k) => hasEntry(log, k + 1, term)) + 1;
          const entries = log.slice(agreed, agreed + 1);
          storeEntries(other.log, agreed, entries);
          matchIndex[j] = agreed + entries.length;
          other.commitIndex = Math.max(other.commitIndex, Math.min(commitIndex, matchIndex[j]));
        },
      },
    },
  });

  return variantOf(raft, variant);
};
