// Mutants with bugs in pre-vote.

import { instance, mutantsOf, s1, situation } from "../raft-instance.ts";
import { noPreVotes, withPreVote } from "../variants/pre-vote.ts";

const mutant = mutantsOf(withPreVote);

const preVote = { terms: 2, entries: 1, inFlight: 1, preVote: true };

/** Two servers, so neither can win without the other. This is small enough to compare both engines on every state. */
export const preVoteTwo = instance(
  { servers: 2, ...preVote, crashes: true },
  {
    expect: { states: 3_011, generated: 14_787, depth: 37 },
    outOfReach: ["olderTermCommitted", "truncation"],
  },
);

export const neverPreVotes = mutant(preVoteTwo, "nobody would vote for anybody", {
  actions: { grantPreVote: { when: false } },
  breaks: "couldWin",
  also: ["preVoteRefused", "leaderInTerm2", "committed", "leaderStepsDown"],
});

export const neverRefuses = mutant(preVoteTwo, "who would not vote for a server does not say so", {
  actions: { refusePreVote: { when: false } },
  breaks: "preVoteRefused",
});

const silent: object = noPreVotes;
const hearing: object = { ...noPreVotes, hearsLeader: true };

/**
 * The first server leads term 1, and the second hears from it. The third was partitioned and has just reconnected. There is one
 * more term, and no server crashes.
 */
export const outsider = instance(
  { servers: 3, ...preVote },
  {
    name: "outsider",
    expect: { states: 15_640, generated: 88_683, depth: 37 },
    init: situation(
      [
        { currentTerm: 1, votedFor: s1, role: "leader", ...silent },
        { currentTerm: 1, votedFor: s1, ...hearing },
        { currentTerm: 1, ...silent },
      ],
      { 1: s1 },
    ),
    outOfReach: ["olderTermCommitted"],
  },
);

export const hearersPreVote = mutant(outsider, "a server that hears its leader would vote for another", {
  actions: { grantPreVote: { guard: { noLeader: () => true } } },
  breaks: "heardLeaderStays",
  after: 3,
});

export const standsAtOnce = mutant(outsider, "a server stands for election before a majority would vote for it", {
  actions: { standForElection: { guard: { couldWin: () => true } } },
  breaks: "newTermCouldBeWon",
  after: 2,
  also: ["heardLeaderStays"],
});

export const asksInTheNextTerm = mutant(outsider, "who asks for pre-votes is in the next term already", {
  actions: {
    askForPreVotes: {
      effect: (s, { i }) => {
        s.server[i].role = "follower";
        s.server[i].votesGranted.clear();
        s.server[i].currentTerm += 1;
        s.server[i].votedFor = i;
        s.server[i].preVotes.assign([i]);
      },
    },
    standForElection: {
      effect: (s, { i }) => {
        s.server[i].role = "candidate";
        s.server[i].votesGranted.assign([i]);
        s.server[i].preVotes.clear();
      },
    },
  },
  breaks: "newTermCouldBeWon",
  after: 1,
  also: ["heardLeaderStays"],
});

export const adoptsTheNextTerm = mutant(outsider, "who is asked for a pre-vote enters the term that it is for", {
  actions: {
    grantPreVote: {
      effect: (s, { m }) => {
        const self = s.server[m.to];
        self.role = "follower";
        self.votesGranted.clear();
        self.currentTerm = m.term + 1;
        self.votedFor = null;
        self.preVotes.clear();
        s.network.reply(m, { type: "PreVoteResponse", term: m.term, granted: true });
      },
    },
  },
  breaks: "newTermCouldBeWon",
  after: 4,
});
