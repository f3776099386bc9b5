// Joins the five parts into one induction, and names the premises of each lemma and property.
// The solver's time depends on the order of the lemmas, so run the proof after changing it.
import type { Premises } from "../../../language/index.ts";
import type { Constants } from "../raft-disk.ts";
import { createCommitLemmas } from "./commits.ts";
import type { Spec } from "./ghosts.ts";
import { createLogLemmas } from "./logs.ts";
import { createReadLemmas } from "./reads.ts";
import { createVoterLemmas } from "./voters.ts";
import { createElectionLemmas } from "./votes.ts";

export const lemmas = (model: Spec, constants: Constants) => ({
  ...createElectionLemmas(model, constants),
  ...createLogLemmas(model, constants),
  ...createVoterLemmas(model, constants),
  ...createCommitLemmas(model, constants),
  ...createReadLemmas(model, constants),
});

// What each step of the argument rests on.

/** These describe the write that reaches the disk next. */
const NEXT_VOTE = ["voteHead", "voteSteps"] as const;
const NEXT_COPY = ["voteHead", "logHead", "copyWasSent", "copyFits", "cutConflicts", "diskIsPrefix"] as const;
const proposing = <const Name>(...names: Name[]) => ({ appendEntry: names, changeVoters: names });

export const premises: Premises<
  | keyof ReturnType<typeof lemmas>
  | Spec["properties"][number]
  | "commitsAreFinal"
  | "readsMustSeeCommits"
  | "readsSeeOnlyCommits"
> = {
  "*": ["queueLength", "roles"],

  // Votes.
  electionSafety: ["winnerIsFirst"],
  queueLength: [],
  voteHead: ["voteLinks", "voteTail", "voteSteps"],
  voteLinks: ["voteTail"],
  voteTail: [],
  voteSteps: ["voteIsOnDisk", "diskIsBehind", "leaderHasAsked"],
  queueIsBehind: [],
  diskIsBehind: ["queueIsBehind", "voteSteps"],
  voteIsOnDisk: [...NEXT_VOTE],
  oneVote: [...NEXT_VOTE, "voteIsOnDisk"],
  leaderWasElected: ["inheritedIsOld"],
  electorHasTerm: [...NEXT_VOTE, "voteIsOnDisk"],
  electorIsLoyal: { uses: [...NEXT_VOTE, "electorHasTerm"], actions: { becomeLeader: ["winnerIsFirst", "oneVote"] } },
  winnerHasAsked: { followsFrom: ["voteIsOnDisk"] },
  leaderHasAsked: ["winnerHasAsked"],
  leaderHasTerm: { followsFrom: ["leaderHasAsked", "voteIsOnDisk"] },
  roles: ["leaderHasTerm", "diskIsBehind"],

  // Logs.
  logMatching: { followsFrom: ["memoriesMatch", "memoryWithin"] },
  memoriesMatch: { followsFrom: ["memoryMatches", "memoryRooted", "memoryWithin"] },
  unledIsEmpty: [],
  winnerIsFirst: { followsFrom: ["leaderWasElected", "electorIsLoyal", "rivalIsNear"] },
  winnerHasNotSent: { followsFrom: ["winnerIsFirst", "unledIsEmpty"] },
  leaderHasSent: ["electionSafety", "winnerIsFirst"],
  sentWithin: ["memoryWithin", "leaderHasSent"],
  memoryWithin: ["sentWithin", "diskWithin"],
  diskWithin: ["sentWithin", ...NEXT_VOTE, ...NEXT_COPY],
  sentRooted: { uses: [], actions: { becomeLeader: ["winnerHasNotSent", "memoryRooted"] } },
  memoryRooted: { uses: ["sentRooted", "diskRooted", "leaderHasSent"], actions: { becomeLeader: ["winnerHasNotSent"] } },
  diskRooted: { uses: ["sentRooted", ...NEXT_VOTE, ...NEXT_COPY], actions: { becomeLeader: ["winnerHasNotSent"] } },
  sentMatches: { uses: ["sentRooted"], actions: { becomeLeader: ["memoryMatches"] } },
  memoryMatches: {
    uses: ["diskMatches"],
    actions: {
      becomeLeader: ["memoriesMatch"],
      ...proposing("memoryRooted", "sentRooted", "leaderHasSent"),
      acceptEntries: ["sentMatches"],
    },
  },
  diskMatches: { uses: ["diskRooted"], actions: { becomeLeader: ["diskMatchesMemory"], sync: [...NEXT_COPY, "sentMatches"] } },
  diskMatchesMemory: { followsFrom: ["diskMatches", "memoryMatches", "diskRooted", "diskWithin", "memoryWithin"] },
  memoryIsPrefix: { followsFrom: ["memoryMatches", "memoryRooted", "memoryWithin"] },
  diskIsPrefix: { followsFrom: ["diskMatches", "diskRooted", "diskWithin"] },
  logHead: { uses: [], actions: { sync: [...NEXT_COPY, "logLinks", "logTail", "voteKeepsLog", "copyResult", "diskMatches"] } },
  logLinks: ["logTail"],
  logTail: [],
  voteKeepsLog: [],
  cutConflicts: { uses: [], actions: { truncateLog: ["memoryIsPrefix"], becomeLeader: ["winnerHasNotSent"] } },
  copyWasSent: { uses: ["memoryRooted", "leaderHasSent"], actions: { becomeLeader: ["winnerHasNotSent"] } },
  copyFits: {
    uses: ["copyWasSent", "memoryIsPrefix", "leaderHasSent"],
    actions: { becomeLeader: ["winnerHasNotSent", "copyWasSent"] },
  },
  writeLeavesNoGap: { followsFrom: ["voteHead", "logHead", "copyWasSent", "copyFits", "cutConflicts", "diskWithin"] },
  copyResult: {
    uses: [],
    actions: {
      becomeLeader: ["winnerHasNotSent", "copyWasSent"],
      ...proposing("copyWasSent", "leaderHasSent"),
      acceptEntries: ["memoryIsPrefix", "memoryMatches"],
    },
  },
  "no errors": {
    uses: [],
    actions: {
      ...proposing("leaderHasSent"),
      acceptEntries: ["nextEntry"],
      sync: [...NEXT_VOTE, "logHead", "copyWasSent", "copyFits", "cutConflicts", "nextEntry"],
      advanceCommitIndex: ["leaderHasSent"],
    },
  },
  nextEntry: { followsFrom: ["sentWithin", "memoryWithin", "diskWithin"] },

  // Voters.
  sentVoters: { uses: ["sentRooted"], actions: { becomeLeader: ["winnerHasNotSent", "sentRooted", "memoryVoters"] } },
  memoryVoters: {
    uses: ["sentVoters", "diskVoters"],
    actions: { becomeLeader: ["winnerHasNotSent", "memoryRooted"], ...proposing("memoryRooted", "leaderHasSent") },
  },
  diskVoters: {
    uses: ["diskRooted"],
    actions: { becomeLeader: ["winnerHasNotSent", "diskRooted"], sync: ["sentVoters", ...NEXT_COPY] },
  },
  homeVoters: { followsFrom: ["memoryVoters", "sentVoters", "memoryIsPrefix", "memoryWithin"] },
  leaderVoters: { followsFrom: ["memoryVoters", "sentVoters", "leaderHasSent"] },
  candidateLogIsOld: ["memoryWithin"],
  inheritedIsOld: ["candidateLogIsOld"],
  anchorIsDecided: {
    uses: ["leaderHasSent"],
    actions: { becomeLeader: ["memoryIsPrefix"], changeVoters: ["leaderHasSent", "ownCommitIsDecided"] },
  },
  sameSinceChange: { uses: ["leaderHasSent", "leaderVoters"], actions: { becomeLeader: ["memoryIsPrefix", "homeVoters"] } },
  nearSinceAnchor: { uses: ["leaderHasSent", "leaderVoters"], actions: { becomeLeader: ["memoryIsPrefix", "homeVoters"] } },
  sharedIsNear: { followsFrom: ["sameSinceChange", "nearSinceAnchor", "sentVoters"] },
  termIsShared: { followsFrom: ["sentRooted", "sentMatches", "sentWithin"] },
  anchoredIsNear: { followsFrom: ["sharedIsNear", "anchorIsDecided", "termIsShared", "sentIsSorted"] },
  priorIsNear: { followsFrom: ["anchoredIsNear", "inheritedIsOld", "sentWithin"] },
  anchorInLeaders: { followsFrom: ["anchorIsDecided", "decidedInLeaders", "sentRooted", "sentWithin"] },
  nextIsAnchored: { followsFrom: ["anchorInLeaders", "anchorIsDecided", "inheritedIsOld", "sentIsSorted", "sentWithin"] },
  nextIsNear: { followsFrom: ["nextIsAnchored", "anchoredIsNear", "inheritedIsOld", "sentWithin"] },
  leaderIsNear: { followsFrom: ["nextIsNear", "leaderHasSent", "leaderVoters", "memoryWithin"] },
  ownAnchorInLeaders: { followsFrom: ["anchorInLeaders", "anchorIsDecided", "memoryIsPrefix", "memoryWithin", "sentWithin"] },
  memoryIsNear: { followsFrom: ["homeIsNear", "unanchoredIsFirst", "memoryVoters", "memoryWithin"] },
  homeIsNear: { followsFrom: ["anchoredIsNear", "ownAnchorInLeaders", "memoryIsPrefix", "memoryWithin"] },
  unanchoredIsFirst: { uses: ["leaderHasSent", "leaderVoters"], actions: { becomeLeader: ["memoryIsPrefix", "homeVoters"] } },
  anchorIsCommitted: { followsFrom: ["anchorIsDecided", "decidedIsInLog", "leaderHasSent", "sentWithin"] },
  anchorsAreCommitted: { followsFrom: ["anchorIsDecided", "decidedIsInLog", "sentWithin"] },
  electionAnchorIsCommitted: { followsFrom: ["anchorIsDecided", "decidedIsInLog", "inheritedIsOld", "sentWithin"] },

  // Commits.
  memoryIsSorted: { followsFrom: ["memoryMatches", "memoryRooted", "memoryWithin", "sentWithin"] },
  diskIsSorted: { followsFrom: ["diskIsPrefix", "sentIsSorted", "diskWithin", "sentWithin"] },
  sentIsSorted: ["memoryIsSorted", "sentWithin"],
  candidateWaits: ["queueIsBehind", "voteSteps"],
  requestIsTrue: {
    uses: ["voteIsOnDisk", "diskIsBehind"],
    actions: { sync: ["voteSteps", "candidateWaits", "logHead", "logTail", "voteKeepsLog"] },
  },
  voteIsUpToDate: [...NEXT_VOTE, "voteIsOnDisk"],
  ackIsPast: { uses: [...NEXT_VOTE, "copyWasSent"], actions: { becomeLeader: ["winnerHasNotSent"] } },
  candidateIsSynced: ["voteIsOnDisk", "diskIsBehind", "voteSteps", "candidateWaits"],
  candidateIsOnDisk: { followsFrom: ["candidateIsSynced", "logHead", "memoryIsPrefix", "diskIsPrefix"] },
  keptUntilLost: [],
  lostIsLost: { uses: ["sentWithin"], actions: { becomeLeader: ["winnerIsFirst"] } },
  keptOnDisks: {
    uses: ["ackIsPast", "inheritedIsOld"],
    actions: {
      becomeLeader: ["winnerIsFirst", "winnerHasNotSent", "winnerHasAsked", "ackIsPast", "candidateIsOnDisk"],
      sync: [...NEXT_VOTE, ...NEXT_COPY, "keptStaysOnDisks", "diskMatches"],
    },
  },
  keptStaysOnDisks: {
    followsFrom: ["keptOnDisks", "ackIsPast", "leaderHasTerm", "keptUntilLost", "unledIsEmpty", "diskMatches", "diskWithin"],
  },
  keptInRequests: {
    uses: ["ackIsPast"],
    actions: {
      becomeLeader: ["candidateLogIsOld"],
      sync: [...NEXT_VOTE, "logHead", "voteIsOnDisk", "voteIsUpToDate", "keptOnDisks", "diskIsSorted"],
    },
  },
  keptInMemory: {
    followsFrom: ["keptUntilLost", "memoryIsPrefix", "memoryWithin", "sentWithin", "sentIsSorted", "unledIsEmpty"],
  },
  keptByVoters: { followsFrom: ["keptInMemory", "keptInRequests", "requestIsTrue", "voteIsOnDisk"] },
  keptByCandidates: { followsFrom: ["keptOnDisks", "candidateIsOnDisk", "diskIsBehind"] },
  lostByElectors: {
    uses: ["ackIsPast"],
    actions: {
      becomeLeader: ["winnerIsFirst", "lostIsLost", "candidateLogIsOld", "keptByVoters"],
      sync: ["lostIsLost", "electorHasTerm"],
    },
  },
  lostByLeader: {
    uses: ["ackIsPast", "inheritedIsOld"],
    actions: {
      becomeLeader: [
        "winnerIsFirst",
        "winnerHasNotSent",
        "winnerHasAsked",
        "lostIsLost",
        "keptByCandidates",
        "ackIsPast",
        "leaderHasTerm",
        "diskIsBehind",
      ],
      sync: ["lostIsLost", "leaderHasTerm"],
    },
  },
  lostByNext: {
    followsFrom: [
      "lostIsLost",
      "keptUntilLost",
      "inheritedIsOld",
      "sentRooted",
      "sentMatches",
      "sentIsSorted",
      "sentWithin",
      "unledIsEmpty",
    ],
  },
  leaderKeeps: { followsFrom: ["lostByNext", "lostByMajorities", "leaderIsNear"] },
  lostByMajorities: { followsFrom: ["lostByElectors", "lostByElection"] },
  lostByElection: { followsFrom: ["lostIsLost", "leaderWasElected"] },
  lossHasAnchor: { followsFrom: ["lostByNext", "anchorInLeaders", "anchorIsDecided", "inheritedIsOld", "sentWithin"] },
  lossIsAnchored: {
    followsFrom: [
      "lostByNext",
      "lostIsLost",
      "nextIsAnchored",
      "anchorIsDecided",
      "inheritedIsOld",
      "unledIsEmpty",
      "sentMatches",
      "sentWithin",
    ],
  },
  lossIsNear: { followsFrom: ["lossHasAnchor", "lossIsAnchored", "priorIsNear", "lostIsLost"] },
  electorsBlockPriorVoters: { followsFrom: ["lossIsNear", "lostByElection"] },
  lostByPriorVoters: { followsFrom: ["electorsBlockPriorVoters", "lostByElectors"] },
  decisionSeatIsInLog: { uses: ["leaderHasSent"], actions: { becomeLeader: ["winnerHasNotSent", "decidedIsInLog"] } },
  decidedIsInLog: { uses: ["leaderHasSent"], actions: { becomeLeader: ["winnerHasNotSent"] } },
  decidedByMajority: {
    uses: ["decidedIsInLog", "decisionSeatIsInLog"],
    actions: { becomeLeader: ["candidateLogIsOld"], advanceCommitIndex: ["leaderHasSent", "leaderVoters"] },
  },
  decidedByAll: {
    uses: [],
    actions: { becomeLeader: ["winnerHasNotSent", "decidedIsInLog"], advanceCommitIndex: ["leaderHasSent", "inheritedIsOld"] },
  },
  decidedIsKept: {
    uses: ["decidedIsInLog"],
    actions: {
      becomeLeader: ["winnerHasNotSent", "decidedIsInLog", "commitInWinners"],
      advanceCommitIndex: [
        "leaderKeeps",
        "lostByPriorVoters",
        "leaderVoters",
        "lostByLeader",
        "lostIsLost",
        "leaderHasSent",
        "inheritedIsOld",
      ],
    },
  },
  decidedInLeaders: { followsFrom: ["decidedIsKept", "keptUntilLost"] },
  laggardIsNear: { followsFrom: ["memoryIsNear", "laggardIsBehind", "decisionSeatIsInLog", "unledIsEmpty", "sentWithin"] },
  laggardIsBehind: {
    followsFrom: [
      "ownAnchorInLeaders",
      "keptInMemory",
      "decidedIsKept",
      "unledIsEmpty",
      "inheritedIsOld",
      "memoryIsSorted",
      "memoryWithin",
      "sentWithin",
    ],
  },
  laggardLoses: {
    followsFrom: ["laggardIsNear", "nearWinnerHas", "decidedIsKept", "decidedByAll", "keptByCandidates", "winnerHasAsked"],
  },
  nearWinnerHas: { followsFrom: ["decidedByMajority", "decidedIsKept", "keptByVoters"] },
  firstDecision: {
    uses: ["decidedIsInLog", "decisionSeatIsInLog"],
    actions: {
      becomeLeader: ["winnerHasNotSent", "decidedIsInLog"],
      advanceCommitIndex: ["commitHasFirst", "leaderHasSent", "anchorIsCommitted", "anchorsAreCommitted"],
    },
  },
  commitHasFirst: ["appliedHasSource"],
  winnerHasFirst: { followsFrom: ["firstDecision", "laggardLoses", "commitIsInLog", "sentWithin", "memoryMatches"] },
  winnerHasNext: { followsFrom: ["commitHasFirst", "firstDecision", "winnerHasFirst", "commitsAgree"] },
  winnerLacksNoFirst: { followsFrom: ["winnerHasNext"] },
  commitInWinners: { followsFrom: ["winnerLacksNoFirst"] },
  rivalIsAnchored: {
    followsFrom: ["commitInWinners", "electionAnchorIsCommitted", "commitInLeaders", "commitIsInLog", "sentWithin"],
  },
  rivalIsNear: {
    followsFrom: [
      "rivalIsAnchored",
      "memoryIsNear",
      "ownAnchorInLeaders",
      "candidateLogIsOld",
      "inheritedIsOld",
      "memoryWithin",
      "sentWithin",
    ],
  },
  commitIsInLog: ["appliedIsInLog", "leaderHasSent"],
  ownCommitIsDecided: ["commitIsInLog", "candidateLogIsOld"],
  indexHasSource: { uses: ["leaderHasSent"], actions: { becomeLeader: ["winnerHasNotSent", "appliedHasSource"] } },
  appliedHasSource: { uses: ["leaderHasSent"], actions: { becomeLeader: ["winnerHasNotSent"] } },
  appliedIsInLog: ["appliedInLeaders"],
  changeIsInLog: ["appliedInLeaders", "appliedIsInLog"],
  appliedAgrees: { followsFrom: ["appliedWasCommitted", "commitsAgree", "commitIsInLog"] },
  appliedWasCommitted: {
    uses: ["leaderHasSent", "appliedIsInLog", "commitIsInLog"],
    actions: {
      becomeLeader: ["winnerHasNotSent"],
      acceptEntries: ["appliedInLeaders", "appliedIsInLog", "memoryMatches"],
      learnCommitIndex: ["memoryMatches"],
      restart: ["diskMatchesMemory", "commitsAgree", "commitIsInLog"],
    },
  },
  commitHasSource: { followsFrom: ["indexHasSource", "commitIsInLog", "sentWithin"] },
  commitInLeaders: {
    followsFrom: ["commitHasSource", "decidedInLeaders", "sentMatches", "commitIsInLog", "unledIsEmpty", "sentWithin"],
  },
  commitsAreFinal: { uses: ["leaderHasSent"], actions: { becomeLeader: ["winnerHasNotSent"] } },
  leaderCompleteness: { followsFrom: ["commitInLeaders", "commitIsInLog"] },
  appliedInLeaders: { followsFrom: ["appliedWasCommitted", "commitInLeaders", "commitIsInLog"] },
  commitsAgree: { followsFrom: ["commitInLeaders", "unledIsEmpty", "commitIsInLog"] },
  stateMachineSafety: {
    followsFrom: ["appliedHasSource", "appliedWasCommitted", "appliedIsInLog", "commitsAgree", "commitIsInLog", "memoryWithin"],
  },

  // Reads.
  confirmedHasBegun: [],
  answeredHasBegun: [],
  historyHasSource: ["winnerHasNotSent", "leaderHasSent"],
  historyCovers: ["appliedHasSource"],
  readsMustSeeCommits: ["historyCovers"],
  readsSeeOnlyCommits: [],
  ownEntryIsFurthest: { followsFrom: ["commitInLeaders", "commitIsInLog", "unledIsEmpty", "sentWithin"] },
  electedHasBegun: [],
  electedInOrder: { uses: [], actions: { becomeLeader: ["electedHasBegun", "winnerHasNotSent", "sentRooted"] } },
  electorsMoveOn: ["confirmedHasBegun", "electorHasTerm", "diskIsBehind"],
  readHasSource: {
    uses: ["leaderHasSent"],
    actions: { becomeLeader: ["winnerHasNotSent"], beginRead: ["historyHasSource", "electedHasBegun"] },
  },
  nextIsLate: { followsFrom: ["leaderIsNear", "readMeetsElectors"] },
  readMeetsElectors: { followsFrom: ["leaderWasElected", "electorsMoveOn", "electorHasTerm", "diskIsBehind"] },
  firstIsNext: { followsFrom: ["electedInOrder", "inheritedIsOld", "sentRooted", "sentWithin", "unledIsEmpty"] },
  laterIsLate: { followsFrom: ["nextIsLate", "firstIsNext", "unledIsEmpty"] },
  readIsCovered: { followsFrom: ["laterIsLate", "readHasSource"] },
  readsLinearizable: { uses: ["answeredHasBegun"], actions: { answerRead: ["readIsCovered", "leaderCovers"] } },
  leaderCovers: { followsFrom: ["ownEntryIsFurthest", "leaderHasSent", "memoryWithin", "appliedIsInLog"] },
};

const SEATS = ["seatsAreInLog", "changeIsInLog", "inheritedIsOld"] as const;
const SAME_VOTERS = ["memoryVoters", "sentVoters", "memoryWithin", "sentWithin"] as const;

/** These premises differ if changes take effect when they are applied. */
export const premisesOnApply: typeof premises = {
  ...premises,
  "*": ["queueLength", "roles", "changeIsInLog"],
  "no errors": {
    uses: ["leaderHasSent", "appliedIsInLog"],
    actions: {
      acceptEntries: ["nextEntry"],
      sync: [...NEXT_VOTE, "logHead", "copyWasSent", "copyFits", "cutConflicts", "nextEntry"],
    },
  },
  leaderWasElected: SEATS,
  anchorIsCommitted: { followsFrom: ["appliedWasCommitted", "memoryWithin"] },
  electionAnchorIsCommitted: {
    uses: ["leaderHasSent"],
    actions: { becomeLeader: ["winnerHasNotSent", "appliedWasCommitted"] },
  },
  sentIsGradual: { uses: ["leaderHasSent", "leaderVoters"], actions: { becomeLeader: ["memoryIsGradual"] } },
  memoryIsGradual: { followsFrom: ["sentIsGradual", "homeVoters", "memoryIsPrefix", "memoryWithin"] },
  seatIsRecent: { uses: [], actions: { timeout: ["memoryIsGradual"] } },
  ownSeatIsRecent: { followsFrom: ["seatIsRecent", "memoryWithin"] },
  seatsAreInLog: { uses: ["leaderHasSent"], actions: { becomeLeader: ["winnerHasNotSent"] } },
  electionWasRecent: { uses: SEATS, actions: { becomeLeader: ["seatIsRecent"] } },
  decisionWasRecent: {
    uses: ["decidedIsInLog"],
    actions: {
      becomeLeader: ["winnerHasNotSent", "decidedIsInLog"],
      advanceCommitIndex: ["ownSeatIsRecent", "leaderHasSent", "leaderVoters"],
    },
  },
  decidedByMajority: {
    uses: ["decidedIsInLog", "seatsAreInLog"],
    actions: { becomeLeader: ["candidateLogIsOld"], advanceCommitIndex: ["leaderHasSent", "leaderVoters"] },
  },
  noDecisionBetween: {
    followsFrom: [
      "decidedIsInLog",
      "decidedInLeaders",
      "decidedByAll",
      "ackIsPast",
      "leaderHasTerm",
      "diskIsBehind",
      "inheritedIsOld",
      "sentIsSorted",
      "sentWithin",
    ],
  },
  leaderHasNextSeat: {
    followsFrom: [
      "noDecisionBetween",
      "electionAnchorIsCommitted",
      "commitHasSource",
      "commitInLeaders",
      "commitIsInLog",
      "leaderHasSent",
      "sentWithin",
    ],
  },
  seatedIsNear: { followsFrom: ["ownSeatIsRecent", "electionWasRecent", "appliedInLeaders", ...SEATS, ...SAME_VOTERS] },
  leaderIsNear: { followsFrom: ["seatedIsNear", "leaderHasNextSeat", "memoryWithin"] },
  rivalIsNear: { followsFrom: ["seatedIsNear", "rivalIsAnchored", "candidateLogIsOld", "memoryWithin"] },
  laggardIsNear: {
    followsFrom: ["ownSeatIsRecent", "decisionWasRecent", "appliedAgrees", "decidedIsInLog", "seatsAreInLog", ...SAME_VOTERS],
  },
};
