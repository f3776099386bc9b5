/**
 * Raft: servers keep identical logs of client commands, even though messages get lost and servers crash.
 *
 * A majority elects a leader for a term. Each server votes for at most one candidate per term, and only if the candidate's log
 * is at least as up-to-date as its own. The leader appends client commands to its log and replicates them. A follower accepts
 * an entry only if the preceding entry matches. An entry of the leader's own term is committed once a majority stores it, and
 * so are all earlier entries. Committed entries are in the log of every future leader.
 *
 * Read the files in this order: raft-state.ts, election.ts, replication.ts, leadership.ts, terms.ts, then the properties below.
 * Each optional feature has its own file: pre-vote.ts, membership.ts, snapshots.ts, reads.ts and pipelining.ts. coarse.ts is a
 * variant without messages.
 *
 * Source:     Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", USENIX ATC 2014, to which the
 *            section numbers below refer. The actions and messages follow Ongaro's raft.tla. pre-vote.ts, membership.ts and
 *            reads.ts follow Ongaro's thesis (Stanford, 2014), and snapshots.ts follows section 7 of the paper.
 * Simplified: A candidate votes for itself immediately, as in the paper and unlike raft.tla. Granting or accepting a request
 *            and rejecting it are separate actions. Candidate and leader state is cleared when a server steps down, since it
 *            would be reinitialized before its next use. A message holds at most one entry. A crashed server restarts
 *            immediately, since being down is the same as receiving nothing. Terms and logs are bounded.
 * Verified:   39,448,739 states with three servers that crash, two terms, two entries and two messages in flight, or 6,576,022
 *            up to symmetry. 20,279 with two servers and a network that loses and duplicates messages, by both engines.
 *            Optional features, with crashes: 1,493,623 states for pre-vote, 3,538,923 for snapshots, 3,975,047 for read index,
 *            and 6,736,639 for leases in coarse steps. Membership, in coarse steps and without crashes: 56,714 for
 *            single-server changes and 36,021 for joint consensus. No independent count is known.
 */
import { duplicates, loses, restarts, spec, when } from "../../language/index.ts";
import { coarse } from "./coarse.ts";
import { latest, latestIndex } from "./configuration.ts";
import { election } from "./election.ts";
import { leadership } from "./leadership.ts";
import { agree, agreeUpToLastInCommon, conflicts, holds, isSame } from "./log.ts";
import { jointConsensus, removal, singleServerChanges } from "./membership.ts";
import { modelOf } from "./model.ts";
import { pipelining } from "./pipelining.ts";
import { couldWin, isSecure, preVote } from "./pre-vote.ts";
import { type Constants, given, type ServerId } from "./raft-state.ts";
import { readsOf } from "./reading-state.ts";
import { readsByIndex, readsByLease } from "./reads.ts";
import { replication } from "./replication.ts";
import { snapshots } from "./snapshots.ts";
import { terms } from "./terms.ts";

export const raft = (constants: Constants) => {
  const model = modelOf(constants);
  const { Server, Term, network, server, state, init, volatile } = model;
  const strict = constants.strict ?? false;
  const checksMajorities = constants.membership === undefined;
  const isMajority = (isFor: (j: ServerId) => boolean) => Server.count(isFor) * 2 > constants.servers;
  /** Whether the voter may have voted for the candidate in `term`. A server in a later term no longer records that vote. */
  const mayHaveVoted = (voter: { currentTerm: number; votedFor: ServerId | null }, candidate: ServerId, term: number) =>
    voter.currentTerm > term || (voter.currentTerm === term && voter.votedFor === candidate);

  return spec({
    name: "raft",

    state,

    symmetric: [Server],

    init,

    actions: {
      ...given(!constants.coarse, () => ({ ...election(model), ...replication(model), ...terms(model) })),
      ...leadership(model),
      ...given(constants.coarse ?? false, () => coarse(model)),
      ...given(constants.batch !== undefined, () => pipelining(model)),
      ...given(constants.preVote ?? false, () => preVote(model)),
      ...given(constants.snapshots ?? false, () => snapshots(model)),
      ...given(constants.membership === "single", () => singleServerChanges(model)),
      ...given(constants.membership === "joint", () => jointConsensus(model)),
      ...given(constants.membership !== undefined, () => removal(model)),
      ...given(constants.reads === "index", () => readsByIndex(model)),
      ...given(constants.reads === "lease", () => readsByLease(model)),

      // The environment.

      restart: { ...restarts(server, volatile), when: constants.crashes ?? false },
      dropMessage: { ...loses(network), when: constants.loss ?? false },
      duplicateMessage: { ...duplicates(network, { copies: constants.copies ?? 1 }), when: (constants.copies ?? 1) > 1 },
    },

    // Figure 3 of the paper.

    invariants: {
      /** At most one leader is elected in a term. */
      electionSafety: (s) => Term.every((term) => s.history.leaders[term].size <= 1),

      /** If two logs have an entry with the same index and term, they are identical up to that entry. */
      logMatching: (s) =>
        Server.every((i) => Server.every((j) => i === j || agreeUpToLastInCommon(s.server[i].log, s.server[j].log))),

      /** An entry committed in one term is in the log of every leader of a later term. */
      leaderCompleteness: (s) =>
        Server.every((i) => {
          const { role, currentTerm, log } = s.server[i];
          return role !== "leader" || s.history.committed.every((entry, k) => currentTerm <= entry.by || isSame(log[k], entry));
        }),

      /** No two servers commit, and so apply, different entries at the same index. */
      stateMachineSafety: (s) => Server.every((i) => agree(s.server[i].log, s.history.committed, s.server[i].commitIndex)),

      /** A read sees every entry that was committed when it began, and so everything that an earlier read saw. */
      readsLinearizable: when(constants.reads !== undefined, (s) =>
        Server.every((i) => {
          const { mustSee, saw } = readsOf(s)[i];
          return saw === null || saw >= mustSee;
        }),
      ),

      // Lemmas of the safety argument. A bug violates these with fewer servers and terms than it needs to violate Figure 3.

      /** A candidate counts only votes that were cast for it in its term. */
      votesWereCast: (s) =>
        Server.every((i) => {
          const { votesGranted, currentTerm } = s.server[i];
          return Server.every((j) => !votesGranted.has(j) || mayHaveVoted(s.server[j], i, currentTerm));
        }),

      /** A leader has the votes of a majority, and is in the history that `electionSafety` reads. */
      leaderWasElected: when(checksMajorities, (s) =>
        Server.every((i) => {
          const { role, currentTerm } = s.server[i];
          if (role !== "leader") return true;
          return s.history.leaders[currentTerm].has(i) && isMajority((j) => mayHaveVoted(s.server[j], i, currentTerm));
        }),
      ),

      /**
       * A server stores the entries up to the leader's `matchIndex`, unless it is in a later term. Each leader starts from 0.
       */
      matchIndexIsAccurate: (s) =>
        Server.every((i) => {
          const { role, currentTerm, log, matchIndex } = s.server[i];
          if (role !== "leader") return Server.every((j) => matchIndex[j] === 0);
          return Server.every((j) => s.server[j].currentTerm > currentTerm || agree(log, s.server[j].log, matchIndex[j]));
        }),

      /** A majority stores all committed entries. */
      committedIsOnMajority: when(checksMajorities, (s) =>
        isMajority((j) => agree(s.server[j].log, s.history.committed, s.history.committed.length)),
      ),
    },

    steps: {
      /** A leader never overwrites or deletes entries in its log during its term. */
      leaderAppendOnly: (before, after) =>
        Server.every((i) => {
          const { role, currentTerm, log } = before.server[i];
          return (
            role !== "leader" || after.server[i].currentTerm !== currentTerm || agree(log, after.server[i].log, log.length)
          );
        }),

      /** Entries up to a server's commit index stay in its log, even if it restarts. */
      committedNeverChanges: (before, after) =>
        Server.every((i) => agree(before.server[i].log, after.server[i].log, before.server[i].commitIndex)),

      /** A server never returns to an earlier term, and never changes its vote within a term. */
      termAndVoteAreKept: (before, after) =>
        Server.every((i) => {
          const { currentTerm, votedFor } = before.server[i];
          if (after.server[i].currentTerm !== currentTerm) return after.server[i].currentTerm > currentTerm;
          return votedFor === null || after.server[i].votedFor === votedFor;
        }),

      /** Section 5.1: a message from an earlier term does not change the receiver's state. */
      staleMessagesAreIgnored: when(!constants.preVote, (before, after, { args }) => {
        if (!("m" in args) || args.m.term >= before.server[args.m.to].currentTerm) return true;
        const [was, is] = [before.server[args.m.to], after.server[args.m.to]];
        return (
          was.role === is.role &&
          was.votedFor === is.votedFor &&
          was.commitIndex === is.commitIndex &&
          agree(was.log, is.log, Math.max(was.log.length, is.log.length)) &&
          Server.every((j) => was.nextIndex[j] === is.nextIndex[j] && was.matchIndex[j] === is.matchIndex[j])
        );
      }),

      /** Only a restart lowers a commit index. */
      commitIndexIsKept: (before, after, { name }) =>
        Server.every((i) => name === "restart" || after.server[i].commitIndex >= before.server[i].commitIndex),

      /** With pre-vote, a server starts a new term only if a majority would vote for it. */
      newTermCouldBeWon: when(constants.preVote ?? false, (before, after) =>
        Server.every((i) => {
          const isNew = Server.every((j) => before.server[j].currentTerm < after.server[i].currentTerm);
          return !isNew || couldWin(model, before.server[i]);
        }),
      ),

      /** With pre-vote, a leader that a majority hears from stays leader, unless one of them times out or crashes. */
      heardLeaderStays: when(constants.preVote ?? false, (before, after, { name }) =>
        Server.every(
          (i) => name === "silence" || name === "restart" || !isSecure(model, before, i) || isSecure(model, after, i),
        ),
      ),
    },

    witnesses: {
      /** A follower is about to install a snapshot that goes beyond its commit index. */
      snapshotInstalled: when(constants.snapshots ?? false, (s) =>
        s.network.where({ type: "InstallSnapshotRequest" }).some((m) => {
          const { currentTerm, role, commitIndex } = s.server[m.to];
          return m.term === currentTerm && role === "follower" && commitIndex < m.entries.length;
        }),
      ),

      couldWin: when(constants.preVote ?? false, (s) => Server.some((i) => couldWin(model, s.server[i]))),

      preVoteRefused: when(
        constants.preVote ?? false,
        (s) => s.network.where({ type: "PreVoteResponse", granted: false }).length > 0,
      ),

      read: when(constants.reads !== undefined, (s) => Server.some((i) => readsOf(s)[i].saw === 1)),

      membershipChanged: when(constants.membership !== undefined, (s) =>
        Server.some((i) => {
          const { log, commitIndex } = s.server[i];
          return latestIndex(log) > 0 && latestIndex(log) <= commitIndex && latest(log, Server.values).leaving === null;
        }),
      ),

      leaderInTerm2: (s) => Server.some((i) => s.server[i].role === "leader" && s.server[i].currentTerm === 2),

      /** A leader commits an entry. */
      committed: (s) => s.history.committed.length > 0,

      /** Two different servers have been leader. */
      leaderReplaced: when(strict, (s) => Server.count((i) => Term.some((term) => s.history.leaders[term].has(i))) > 1),

      /** Every server has a full log, and knows that it is committed. */
      allCommit: when(strict, (s) => Server.every((i) => s.server[i].commitIndex === constants.entries)),

      /** An entry of an earlier term is committed indirectly, together with an entry of the leader's own term. */
      olderTermCommitted: (s) => s.history.committed.some((entry) => entry.term < entry.by),

      /** A follower is about to delete an entry, because it has received a conflicting one. */
      truncation: (s) =>
        s.network.where({ type: "AppendEntriesRequest" }).some((m) => {
          const { currentTerm, role, log } = s.server[m.to];
          const isAccepted = m.term === currentTerm && role === "follower" && holds(log, m.prevLogIndex, m.prevLogTerm);
          return isAccepted && conflicts(log, m.prevLogIndex, m.entries);
        }),

      /** A leader is about to step down, because it has received a message with a later term. */
      leaderStepsDown: (s) => s.network.some((m) => s.server[m.to].role === "leader" && m.term > s.server[m.to].currentTerm),
    },
  });
};
