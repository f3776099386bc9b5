/**
 * More properties of Raft, which every instance checks. A bug violates these lemmas of the safety argument with fewer servers
 * and terms than it needs to violate the guarantees in raft.ts. The witnesses show that an instance reaches the hard cases.
 *
 * Source:     Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", USENIX ATC 2014, sections 5.1 to
 *             5.4.
 * Simplified: The two lemmas about majorities are not checked if the members can change.
 */
import { type Read, spec, when } from "../../../language/index.ts";
import { initOf, variantOf } from "../../../variant.ts";
import { agree, hasEntry, type ServerId, termAt } from "../raft.ts";
import type { Membership } from "./configuration.ts";
import type { Raft } from "./extend.ts";

/** Whether the voter may have voted for the candidate in `term`. A server in a later term no longer records that vote. */
const mayHaveVoted = (voter: Read<Raft["state"]>["server"][ServerId], candidate: ServerId, term: number) =>
  voter.currentTerm > term || (voter.currentTerm === term && voter.votedFor === candidate);

export const withLemmas = (raft: Raft, { membership, preVote }: Membership & { readonly preVote?: boolean }) => {
  const Server = raft.state.server.keys;
  const checksMajorities = membership === undefined;
  const isMajority = (isFor: (j: ServerId) => boolean) => Server.count(isFor) * 2 > Server.size;

  const variant = spec({
    name: "raft",
    state: raft.state,
    symmetric: [Server],
    init: initOf(raft),
    actions: raft.actions,

    invariants: {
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
      staleMessagesAreIgnored: when(!preVote, (before, after, { args }) => {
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
    },

    witnesses: {
      leaderInTerm2: (s) => Server.some((i) => s.server[i].role === "leader" && s.server[i].currentTerm === 2),

      /** An entry of an earlier term is committed indirectly, together with an entry of the leader's own term. */
      olderTermCommitted: (s) => s.history.committed.some((entry) => entry.term < entry.by),

      /** A follower is about to delete an entry, because it has received a conflicting one. */
      truncation: (s) =>
        s.network.where({ type: "AppendEntriesRequest" }).some((m) => {
          const { currentTerm, role, log } = s.server[m.to];
          const isAccepted = m.term === currentTerm && role === "follower" && hasEntry(log, m.prevLogIndex, m.prevLogTerm);
          const conflicts = (index: number, term: number) => index <= log.length && termAt(log, index) !== term;
          return isAccepted && m.entries.some(({ term }, k) => conflicts(m.prevLogIndex + k + 1, term));
        }),

      /** A leader is about to step down, because it has received a message with a later term. */
      leaderStepsDown: (s) => s.network.some((m) => s.server[m.to].role === "leader" && m.term > s.server[m.to].currentTerm),
    },
  });

  return variantOf(raft, variant);
};
