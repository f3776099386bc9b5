// Mutants with bugs in leader election and in the state that it must persist.
import { mutant, restarts } from "../../../language/index.ts";
import { durable, volatile } from "../raft.ts";
import { instance, log, s1, s2, situation } from "../raft-instance.ts";

/** Three servers and one term, in which any of them may be a candidate. */
export const oneElection = instance(
  { servers: 3, terms: 1, entries: 1, inFlight: 1, crashes: true },
  {
    name: "one-election",
    expect: { states: 4_443, generated: 26_494, depth: 24 },
    outOfReach: ["leaderInTerm2", "olderTermCommitted", "truncation", "leaderStepsDown"],
  },
);

export const voteForgotten = mutant(oneElection, "a vote is forgotten on restart", {
  actions: { restart: restarts(oneElection.spec.state.server, { ...volatile, votedFor: null }) },
  breaks: "electionSafety",
  after: 12,
  also: ["votesWereCast", "leaderWasElected", "termAndVoteAreKept"],
});

export const diskWiped = mutant(oneElection, "a server starts again with an empty disk, under the same name", {
  actions: { restart: restarts(oneElection.spec.state.server, { ...volatile, ...durable }) },
  breaks: "electionSafety",
  after: 13,
  also: [
    "votesWereCast",
    "leaderWasElected",
    "matchIndexIsAccurate",
    "committedIsOnMajority",
    "committedNeverChanges",
    "termAndVoteAreKept",
  ],
});

export const votesTwice = mutant(oneElection, "a server votes for whoever asks", {
  actions: { grantVote: { guard: { freeToVote: () => true } } },
  breaks: "electionSafety",
  after: 10,
  also: ["votesWereCast", "leaderWasElected", "termAndVoteAreKept"],
});

/** The first server leads term 1 and has an entry that no other server has. One more election follows. */
export const oneSuccession = instance(
  { servers: 3, terms: 2, entries: 1, inFlight: 1, crashes: true },
  {
    name: "one-succession",
    expect: { states: 22_186, generated: 144_515, depth: 30 },
    init: situation(
      [
        { currentTerm: 1, votedFor: s1, role: "leader", log: log(1) },
        { currentTerm: 1, votedFor: s1 },
        { currentTerm: 1, votedFor: s1 },
      ],
      { 1: s1 },
    ),
    outOfReach: ["olderTermCommitted"],
  },
);

export const logForgotten = mutant(oneSuccession, "a log is forgotten on restart", {
  actions: { restart: restarts(oneSuccession.spec.state.server, { ...volatile, log: [] }) },
  breaks: "leaderCompleteness",
  after: 11,
  also: ["stateMachineSafety", "matchIndexIsAccurate", "committedIsOnMajority", "leaderAppendOnly", "committedNeverChanges"],
});

export const anyLogWillDo = mutant(oneSuccession, "a server votes for a candidate whose log lacks what it has", {
  actions: { grantVote: { guard: { upToDate: () => true } } },
  breaks: "leaderCompleteness",
  after: 10,
  also: ["stateMachineSafety", "committedIsOnMajority", "committedNeverChanges"],
});

const { keys: Server } = oneElection.spec.state.server;

/**
 * The first server led term 1 and committed an entry that the second also has. The second leads term 2 and does not yet know
 * that the entry is committed. One more election follows.
 */
export const unawareLeader = instance(
  { servers: 3, terms: 3, entries: 1, inFlight: 1 },
  {
    name: "unaware-leader",
    expect: { states: 1_208, generated: 6_064, depth: 25 },
    init: {
      ...situation(
        [
          { currentTerm: 1, votedFor: s1, log: log(1), commitIndex: 1 },
          { currentTerm: 2, votedFor: s2, role: "leader", log: log(1), nextIndex: 2 },
          { currentTerm: 2, votedFor: s2 },
        ],
        { 1: s1, 2: s2 },
      ),
      history: {
        leaders: (term) => [[s1], [s2], []][term - 1],
        committed: log(1).map((entry) => ({ ...entry, by: 1 })),
      },
    },
    outOfReach: ["olderTermCommitted", "truncation"],
  },
);

export const leaderTruncates = mutant(
  unawareLeader,
  "a leader that steps down gives up what it does not know to be committed",
  {
    actions: {
      updateTerm: {
        effect: (s, { m }) => {
          const self = s.server[m.to];
          if (self.role === "leader") self.log = self.log.slice(0, self.commitIndex);
          self.currentTerm = m.term;
          self.votedFor = null;
          self.role = "follower";
          self.votesGranted.clear();
          for (const j of Server) {
            self.nextIndex[j] = 1;
            self.matchIndex[j] = 0;
          }
        },
      },
    },
    breaks: "leaderCompleteness",
    after: 6,
    also: ["stateMachineSafety", "committedIsOnMajority", "committedNeverChanges"],
  },
);

/** Four servers and one term. With an even number of servers, half of them is not a majority. */
export const fourServers = instance(
  { servers: 4, terms: 1, entries: 1, inFlight: 1 },
  {
    name: "four-servers",
    symmetry: true,
    expect: { states: 557, generated: 3_269, depth: 33 },
    outOfReach: ["leaderInTerm2", "olderTermCommitted", "truncation", "leaderStepsDown"],
  },
);

export const halfElects = mutant(fourServers, "half of the votes elect a leader", {
  actions: { becomeLeader: { guard: (s, { i }) => s.server[i].role === "candidate" && s.server[i].votesGranted.size >= 2 } },
  breaks: "electionSafety",
  after: 12,
  also: ["leaderWasElected"],
});

const { keys: FourServers } = fourServers.spec.state.server;

export const halfCommits = mutant(fourServers, "an entry on half of the servers is committed", {
  actions: {
    advanceCommitIndex: {
      guard: { stored: (s, { i, index }) => FourServers.count((j) => j === i || s.server[i].matchIndex[j] >= index) >= 2 },
    },
  },
  breaks: "committedIsOnMajority",
  after: 15,
});
