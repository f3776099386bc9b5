// Part 1 of the argument in ../raft-disk.proof.ts: a server votes once in a term. These lemmas serve `electionSafety`.
import type { Constants } from "../raft-disk.ts";
import type { Spec, Summary } from "./ghosts.ts";
import { createQuantifiers, hasVoted } from "./quantifiers.ts";
import { type Disk, isLed, type ServerId } from "./state.ts";

export const createElectionLemmas = (model: Spec, constants: Constants) => {
  const { terms, lag } = constants;
  const {
    Server,
    isMajority,
    isWinner,
    electorateOf,
    eachServer,
    eachQueue,
    eachTerm,
    eachWrite,
    startsAtDisk,
    isLinked,
    endsAtMemory,
  } = createQuantifiers(model, constants);
  const isSameVote = (one: Summary, other: Summary) => one.term === other.term && one.vote === other.vote;
  const hasReached = ({ currentTerm, votedFor }: Disk, term: number, vote: ServerId | null) =>
    currentTerm > term || (currentTerm === term && (vote === null || votedFor !== null));
  return {
    /** The ghost queue has one item for each pending write. */
    queueLength: eachQueue((queue, me) => queue.length === me.writes.length && queue.length <= lag),

    /** The disk has the term and vote that the memory had before the first pending write. */
    voteHead: startsAtDisk(isSameVote),

    /** Each write starts from the term and vote that the previous one left. */
    voteLinks: isLinked(isSameVote),

    /** The last write leaves the memory's term and vote. */
    voteTail: endsAtMemory(isSameVote),

    /** A write keeps the term and vote, raises the term, casts the term's first vote, or records its leader. */
    voteSteps: eachWrite((s, write, { before, after }, i) => {
      if (after.term < 1) return false;
      if (write.type !== "Vote") return isSameVote(before, after);
      return (
        after.term === write.currentTerm &&
        after.vote === write.votedFor &&
        (before.term < after.term ||
          (before.term === after.term &&
            after.vote !== null &&
            after.vote !== i &&
            (before.vote === null || s.sent[after.term].leaders.has(after.vote)))) &&
        (after.vote === null || after.vote === i || hasVoted(s, after.term, after.vote, after.vote))
      );
    }),

    /** No pending term or vote is ahead of the memory. */
    queueIsBehind: eachQueue((queue, me) => queue.every(({ after }) => hasReached(me, after.term, after.vote))),

    /** The disk's term and vote are not ahead of the memory. */
    diskIsBehind: eachServer((_s, me) => hasReached(me, me.disk.currentTerm, me.disk.votedFor)),

    /** A vote was asked for, and stays on the voter's disk until a later term replaces it. */
    voteIsOnDisk: eachTerm((s, _sent, t) =>
      Server.every((c) =>
        Server.every((j) => !hasVoted(s, t, c, j) || (hasReached(s.server[j].disk, t, c) && hasVoted(s, t, c, c))),
      ),
    ),

    /** A server votes for at most one candidate in a term that has no leader. */
    oneVote: eachTerm(
      (s, _sent, t) =>
        isLed(s, t) ||
        Server.every((c) =>
          Server.every((rival) => Server.every((j) => c === rival || !hasVoted(s, t, c, j) || !hasVoted(s, t, rival, j))),
        ),
    ),

    /** A leader's electors are a majority of the voters that it inherited. */
    leaderWasElected: eachTerm(
      (s, _sent, t) => !isLed(s, t) || isMajority(electorateOf(s, t), (j) => s.proof.term[t].electors[j]),
    ),

    /** An elector's vote is on its disk. */
    electorHasTerm: eachTerm((s, _sent, t) =>
      Server.every((j) => !s.proof.term[t].electors[j] || hasReached(s.server[j].disk, t, j)),
    ),

    /** An elector votes for nobody else. */
    electorIsLoyal: eachTerm((s, sent, t) =>
      Server.every((j) => Server.every((c) => !s.proof.term[t].electors[j] || !hasVoted(s, t, c, j) || sent.leaders.has(c))),
    ),

    /** A winner has its own vote on disk, even if it is not a voter. */
    winnerHasAsked: eachServer((s, me, i) => !isWinner(s, i) || hasVoted(s, me.currentTerm, i, i)),

    /** So has a leader. */
    leaderHasAsked: eachTerm((s, sent, t) => sent.leaders.every((i) => hasVoted(s, t, i, i))),

    /** A leader's disk has reached its term, so it never campaigns in that term again. */
    leaderHasTerm: eachTerm((s, sent, t) => sent.leaders.every((i) => s.server[i].disk.currentTerm >= t)),

    /** Candidates and leaders have voted for themselves, and a candidate has not led its term yet. */
    roles: eachServer(
      (s, { role, currentTerm: t, votedFor }, i) =>
        role === "follower" || (t >= 1 && t <= terms && votedFor === i && s.sent[t].leaders.has(i) === (role === "leader")),
    ),
  };
};
