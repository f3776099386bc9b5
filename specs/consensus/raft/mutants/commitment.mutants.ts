// Mutants with bugs in how a leader commits entries.
import { mutant } from "../../../language/index.ts";
import { instance, log, s1, s3, situation } from "../raft-instance.ts";

/**
 * Figure 8 of the paper at stage (c), with three servers instead of five. The first server led term 1 and now leads term 3,
 * with an entry of term 1 that no other server has. The third led term 2 and has an entry of its own. One election remains.
 */
export const figure8 = instance(
  { servers: 3, terms: 4, entries: 2, inFlight: 1 },
  {
    name: "figure-8",
    expect: { states: 15_445, generated: 78_366, depth: 37 },
    init: situation(
      [
        { currentTerm: 3, votedFor: s1, role: "leader", log: log(1) },
        { currentTerm: 3, votedFor: s1 },
        { currentTerm: 2, votedFor: s3, log: log(2) },
      ],
      { 1: s1, 2: s3, 3: s1 },
    ),
    outOfReach: ["leaderInTerm2"],
  },
);

export const olderTermCounted = mutant(figure8, "an entry of an older term is committed by counting", {
  actions: { advanceCommitIndex: { guard: { ownTerm: () => true } } },
  breaks: "leaderCompleteness",
  after: 11,
  also: ["stateMachineSafety", "committedIsOnMajority", "committedNeverChanges"],
});

export const leaderOverwrites = mutant(figure8, "a leader overwrites the last entry of its log", {
  actions: {
    clientRequest: {
      effect: (s, { i, value }) => {
        const self = s.server[i];
        self.log[self.log.length - 1] = { term: self.currentTerm, value };
      },
    },
  },
  breaks: "leaderAppendOnly",
  after: 1,
  also: [
    "leaderCompleteness",
    "stateMachineSafety",
    "matchIndexIsAccurate",
    "committedIsOnMajority",
    "committedNeverChanges",
    "olderTermCommitted",
  ],
});

export const ownEntriesOnly = mutant(figure8, "a leader commits no entry of an older term, not even with one of its own", {
  actions: {
    advanceCommitIndex: {
      guard: {
        ownTerm: (s, { i, index }) => s.server[i].log.every(({ term }, k) => k >= index || term === s.server[i].currentTerm),
      },
    },
  },
  breaks: "olderTermCommitted",
  also: ["committed"],
});

/** Every run of four terms, from empty logs and in coarse steps. Here the checker finds Figure 8 by itself. */
export const fourTerms = instance(
  { servers: 3, terms: 4, entries: 1, inFlight: 0, coarse: true, crashes: true },
  {
    name: "four-terms",
    symmetry: true,
    outOfReach: ["olderTermCommitted", "truncation", "leaderStepsDown"],
    expect: { states: 29_656, generated: 148_175, depth: 15 },
  },
);

export const figure8Found = mutant(fourTerms, "a leader commits any entry that a majority stores", {
  actions: { advanceCommitIndex: { guard: { ownTerm: () => true } } },
  breaks: "leaderCompleteness",
  after: 10,
  also: ["stateMachineSafety", "committedIsOnMajority", "committedNeverChanges"],
});
