// Why Raft has at most one leader in a term, for any number of servers and terms.
import type { Proof, Read } from "../../language/index.ts";
import type { raft } from "./variants/raft-variants.ts";

export const electionProof: Proof<ReturnType<typeof raft>> = {
  properties: ["electionSafety"],
  // The prover ignores what is in the logs, so it cannot show that their indexes stay in range.
  assumeNoErrors: true,
  lemmas: ({ state }) => {
    const Server = state.server.keys;
    const Term = state.history.fields.leaders.keys;
    type Id = (typeof Server.values)[number];
    type State = Read<typeof state>;
    const everyVote = (holds: (voter: Id, term: number, candidate: Id) => boolean) =>
      Term.every((term) => Server.every((voter) => Server.every((candidate) => holds(voter, term, candidate))));
    /** The vote is on its way to the candidate `c`, or `c` has counted it. */
    const hasVoted = (s: State, voter: Id, term: number, c: Id) =>
      s.network.has({ type: "RequestVoteResponse", from: voter, to: c, term, granted: true }) ||
      (s.server[c].role === "candidate" && s.server[c].currentTerm === term && s.server[c].votesGranted.has(voter));
    const mayVote = (s: State, voter: Id, term: number, c: Id) => {
      const { currentTerm, votedFor } = s.server[voter];
      return (
        hasVoted(s, voter, term, c) || currentTerm < term || (currentTerm === term && (votedFor === null || votedFor === c))
      );
    };
    return {
      candidateHasTerm: (s) => Server.every((c) => s.server[c].role !== "candidate" || s.server[c].currentTerm >= 1),
      voteIsRemembered: (s) =>
        everyVote((voter, term, c) => {
          const { currentTerm, votedFor } = s.server[voter];
          return !hasVoted(s, voter, term, c) || currentTerm > term || (currentTerm === term && votedFor === c);
        }),
      oneVotePerTerm: (s) =>
        everyVote((voter, term, c) =>
          Server.every((d) => c === d || !hasVoted(s, voter, term, c) || !hasVoted(s, voter, term, d)),
        ),
      // The spec keeps no history of votes, so this speaks of the votes that a rival can still get.
      rivalsAreBlocked: (s) =>
        everyVote(
          (leader, term, c) =>
            c === leader ||
            !s.history.leaders[term].has(leader) ||
            Server.count((voter) => mayVote(s, voter, term, c)) * 2 <= Server.size,
        ),
    };
  },
};
