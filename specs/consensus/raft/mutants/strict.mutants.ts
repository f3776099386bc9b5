// Small instances, and mutants that only the lemmas of the safety argument catch at that size.
import { mutant } from "../../../language/index.ts";
import { storeEntries } from "../raft.ts";
import { type Allowed, instance, log, s1, s2, s3, situation } from "../raft-instance.ts";

/** Two servers and two terms, so messages from the first term can arrive in the second. */
export const strictTwoTerms = instance(
  { servers: 2, terms: 2, entries: 1, inFlight: 1, crashes: true, strict: true },
  {
    name: "strict-two-terms",
    expect: { states: 1_417, generated: 5_663, depth: 27 },
    outOfReach: ["olderTermCommitted", "truncation"],
  },
);

/** Three servers compete for one term. */
export const strictElection = instance(
  { servers: 3, terms: 1, entries: 1, inFlight: 1, strict: true },
  {
    name: "strict-election",
    expect: { states: 2_000, generated: 8_938, depth: 23 },
    outOfReach: ["leaderInTerm2", "olderTermCommitted", "truncation", "leaderStepsDown", "leaderReplaced"],
  },
);

/** The first server leads the last term. It must back up to replace the third server's two entries of term 2. */
export const strictRepair = instance(
  { servers: 3, terms: 3, entries: 2, inFlight: 1, strict: true },
  {
    name: "strict-repair",
    expect: { states: 167, generated: 678, depth: 18 },
    init: situation(
      [
        { currentTerm: 3, votedFor: s1, role: "leader", log: log(1, 3), nextIndex: 2, matchIndex: (j) => (j === s2 ? 1 : 0) },
        { currentTerm: 3, votedFor: s1, log: log(1) },
        { currentTerm: 3, log: log(2, 2) },
      ],
      { 1: s1, 2: s3, 3: s1 },
    ),
    outOfReach: ["leaderInTerm2", "leaderStepsDown"],
  },
);

/** The first server still leads term 1, and the second leads term 2. Each has an entry of its own. */
export const strictTwoLeaders = instance(
  { servers: 3, terms: 2, entries: 1, inFlight: 1, strict: true },
  {
    name: "strict-two-leaders",
    expect: { states: 141, generated: 776, depth: 13 },
    init: situation(
      [
        { currentTerm: 1, votedFor: s1, role: "leader", log: log(1) },
        { currentTerm: 2, votedFor: s2, role: "leader", log: log(2) },
        { currentTerm: 2, votedFor: s2 },
      ],
      { 1: s1, 2: s2 },
    ),
    allow: { noElection: (_before, _after, { name }) => name !== "timeout" },
    outOfReach: ["olderTermCommitted"],
  },
);

/** The first server leads for the second time, and a response from its first term is still in flight. */
export const strictLateAnswer = instance(
  { servers: 2, terms: 2, entries: 2, inFlight: 1, strict: true },
  {
    name: "strict-late-answer",
    expect: { states: 28, generated: 71, depth: 11 },
    init: {
      ...situation(
        [
          { currentTerm: 2, votedFor: s1, role: "leader", log: log(1), nextIndex: 2 },
          { currentTerm: 2, votedFor: s1, log: log(1) },
        ],
        { 1: s1, 2: s1 },
      ),
      network: [{ type: "AppendEntriesResponse", from: s2, to: s1, term: 1, success: true, matchIndex: 1 }],
    },
    outOfReach: ["truncation", "leaderStepsDown", "leaderReplaced"],
  },
);

const onlyThirdStands: Allowed = (_before, _after, { name, args }) => name !== "timeout" || args.i === s3;

/** The first server led `term` and committed `committed`, which the second also has. The third lacks it, so it must lose. */
const hopelessCandidate = (term: number, committed: number[], third: number[]) => ({
  init: {
    ...situation(
      [
        { currentTerm: term, votedFor: s1, log: log(...committed) },
        { currentTerm: term, votedFor: s1, log: log(...committed) },
        { currentTerm: term, log: log(...third) },
      ],
      {},
    ),
    history: {
      leaders: (each: number) => (each > term ? [] : [each === term ? s1 : s3]),
      committed: log(...committed).map((entry) => ({ ...entry, by: term })),
    },
  },
  allow: { onlyThirdStands },
});

const withoutLeader = ["leaderInTerm2", "olderTermCommitted", "truncation", "leaderStepsDown", "allCommit"] as const;

/** The candidate's log ends in the same term, and is shorter. */
export const strictShortLog = instance(
  { servers: 3, terms: 2, entries: 2, inFlight: 1, strict: true },
  {
    ...hopelessCandidate(1, [1, 1], [1]),
    name: "strict-short-log",
    expect: { states: 17, generated: 62, depth: 10 },
    outOfReach: [...withoutLeader, "leaderReplaced"],
  },
);

/** The candidate's log is longer, and ends in an earlier term. */
export const strictOldLog = instance(
  { servers: 3, terms: 3, entries: 2, inFlight: 1, strict: true },
  {
    ...hopelessCandidate(2, [2], [1, 1]),
    name: "strict-old-log",
    expect: { states: 17, generated: 62, depth: 10 },
    outOfReach: withoutLeader,
  },
);

export const refusalIsVote = mutant(strictElection, "a candidate counts a refusal as a vote", {
  actions: { handleRequestVoteResponse: { guard: (s, { m }) => s.server[m.to].role === "candidate" } },
  breaks: "votesWereCast",
  after: 5,
  also: ["electionSafety", "leaderWasElected"],
});

export const electsItself = mutant(strictTwoTerms, "a candidate leads without a majority", {
  actions: { becomeLeader: { guard: (s, { i }) => s.server[i].role === "candidate" } },
  breaks: "leaderWasElected",
  after: 2,
  also: ["electionSafety"],
});

export const changesVote = mutant(strictElection, "a candidate gives its vote to a rival", {
  actions: {
    grantVote: { guard: { freeToVote: (s, { m }) => s.server[m.to].votedFor === null || s.server[m.to].role === "candidate" } },
  },
  breaks: "termAndVoteAreKept",
  after: 4,
  also: ["electionSafety", "votesWereCast", "leaderWasElected"],
});

export const storesNothing = mutant(strictRepair, "a follower acknowledges an entry that it does not store", {
  actions: {
    acceptAppendEntriesRequest: {
      effect: (s, { m }) => {
        const matchIndex = m.prevLogIndex + m.entries.length;
        s.network.reply(m, { type: "AppendEntriesResponse", term: m.term, success: true, matchIndex });
      },
    },
  },
  breaks: "matchIndexIsAccurate",
  after: 3,
  also: ["committedIsOnMajority", "allCommit"],
});

export const commitsAlone = mutant(strictRepair, "a leader commits what only it stores", {
  actions: { advanceCommitIndex: { guard: { stored: () => true } } },
  breaks: "committedIsOnMajority",
  after: 1,
});

export const commitsLess = mutant(strictRepair, "a heartbeat resets a follower's commit index", {
  actions: {
    acceptAppendEntriesRequest: {
      effect: (s, { m }) => {
        const self = s.server[m.to];
        const matchIndex = m.prevLogIndex + m.entries.length;
        storeEntries(self.log, m.prevLogIndex, m.entries);
        self.commitIndex = m.entries.length > 0 ? Math.min(m.commitIndex, matchIndex) : 0;
        s.network.reply(m, { type: "AppendEntriesResponse", term: m.term, success: true, matchIndex });
      },
    },
  },
  breaks: "commitIndexIsKept",
  after: 12,
  also: ["allCommit"],
});

export const neverBacksUp = mutant(strictRepair, "a leader never tries an earlier entry after a refusal", {
  actions: { handleAppendEntriesRefusal: { effect: (s, { m }) => void s.network.consume(m) } },
  breaks: "allCommit",
  also: ["truncation"],
});

export const lateAnswerCounts = mutant(strictLateAnswer, "a leader counts an answer of an earlier term", {
  actions: { handleAppendEntriesResponse: { guard: (s, { m }) => s.server[m.to].role === "leader" && m.success } },
  breaks: "staleMessagesAreIgnored",
  after: 1,
});

export const onlyFirstWins = mutant(strictTwoTerms, "only the first server gets votes", {
  actions: {
    grantVote: { guard: { freeToVote: (s, { m }) => s.server[m.to].votedFor === null && m.from === s1 } },
  },
  breaks: "leaderReplaced",
});

export const obeysOldLeader = mutant(strictTwoLeaders, "a follower accepts entries from the leader of an earlier term", {
  actions: { acceptAppendEntriesRequest: { guard: { sameTerm: (s, { m }) => m.term <= s.server[m.to].currentTerm } } },
  breaks: "leaderCompleteness",
  after: 4,
  also: [
    "stateMachineSafety",
    "matchIndexIsAccurate",
    "committedIsOnMajority",
    "committedNeverChanges",
    "staleMessagesAreIgnored",
  ],
});

export const staysLeader = mutant(strictTwoLeaders, "a leader adopts a later term without stepping down", {
  actions: {
    updateTerm: {
      effect: (s, { m }) => {
        s.server[m.to].currentTerm = m.term;
        s.server[m.to].votedFor = null;
      },
    },
  },
  breaks: "committedNeverChanges",
  after: 13,
  also: ["stateMachineSafety", "leaderWasElected", "matchIndexIsAccurate", "committedIsOnMajority", "allCommit"],
});
