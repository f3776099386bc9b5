// Small instances of Raft with a lagging disk, and mutants that show why each rule is needed.
import { type InstanceOptions, ids, instancesOf, mutant, type Read } from "../../language/index.ts";
import { lastTerm } from "./log.ts";
import { type Constants, raftDisk } from "./raft-disk.ts";

export { raftDisk };

type Options = InstanceOptions<ReturnType<typeof raftDisk>>;

const instanceOf = instancesOf(import.meta.url);
const instance = (name: string, constants: Constants, options: Options) =>
  instanceOf(raftDisk, constants, { name, deadlockAllowed: "the terms have run out", ...options });

const servers = ids("server", 4).values;
const [s1, s2, s3, s4] = servers;
type ServerId = typeof s1;
type Log = readonly { readonly term: number; readonly value: number; readonly voters: readonly ServerId[] }[];

/** Builds a log from the terms of its entries, all with the same voters. */
const logOf = (voters: readonly ServerId[], ...terms: number[]): Log => terms.map((term) => ({ term, value: 0, voters }));

/** A term that has had its election. */
interface PastTerm {
  readonly leader: ServerId;
  /** The servers that voted for the leader. */
  readonly votes: readonly ServerId[];
  /** The leader's log. */
  readonly log: Log;
  /** All of `votes` have the log up to this index, and know that it is committed. Only the leader has later entries. */
  readonly commitIndex: number;
}

/** Builds the state after the given terms, with no pending writes. Each server is in the last term in which it voted. */
const stateAfter = (...past: readonly PastTerm[]) => ({
  server: (i: ServerId) => {
    const currentTerm = past.findLastIndex(({ votes }) => votes.includes(i)) + 1;
    const { leader = null, log = [], commitIndex = 0 } = past[currentTerm - 1] ?? {};
    const disk = { currentTerm, votedFor: leader, log: i === leader ? log : log.slice(0, commitIndex) };
    const role = i === leader ? ("leader" as const) : ("follower" as const);
    return { ...disk, role, commitIndex, appliedIndex: 0, disk, writes: [] };
  },
  sent: (term: number) => {
    const { leader, votes = [], log = [], commitIndex = 0 } = past[term - 1] ?? {};
    const inherited = log.filter((entry) => entry.term < term);
    return {
      candidate: (i: ServerId) =>
        i === leader
          ? { lastLogTerm: inherited.at(-1)?.term ?? 0, lastLogIndex: inherited.length, votes }
          : { lastLogTerm: 0, lastLogIndex: 0, votes: [] },
      leaders: leader === undefined ? [] : [leader],
      log,
      commitIndex,
      acknowledged: (i: ServerId) => (i === leader ? log.length : votes.includes(i) ? commitIndex : 0),
      confirmed: 0,
    };
  },
  readsBegun: 0,
  history: { committed: Math.max(...past.map(({ commitIndex }) => commitIndex)), read: { mustSee: 0, saw: null } },
});

const three = [s1, s2, s3];
const elected = stateAfter({ leader: s1, votes: three, log: [], commitIndex: 0 });
const oneCommitted = stateAfter({ leader: s1, votes: three, log: logOf(three, 1), commitIndex: 1 });

type Allowed = Extract<NonNullable<Options["allow"]>, (...args: never) => unknown>;

const noCrashes: Allowed = (_before, _after, { name }) => name !== "restart" && name !== "stepDown";
const onlyCandidate =
  (candidate: ServerId): Allowed =>
  (_before, _after, { name, args }) =>
    name !== "timeout" || args.i === candidate;

// Instances that start from the initial state.

export const two = instance(
  "two",
  { servers: 2, terms: 2, entries: 1, lag: 1 },
  { expect: { states: 2_969, generated: 14_199, depth: 27 } },
);
export const twoReading = instance(
  "two-reading",
  { servers: 2, terms: 2, entries: 1, lag: 0, reads: 1 },
  { expect: { states: 3_730, generated: 28_350, depth: 20 } },
);
export const oneTerm = instance(
  "one-term",
  { servers: 3, terms: 1, entries: 1, lag: 1 },
  { symmetry: true, expect: { states: 2_587, generated: 21_391, depth: 25 } },
);
export const twoTerms = instance(
  "two-terms",
  { servers: 3, terms: 2, entries: 1, lag: 0 },
  { symmetry: true, expect: { states: 20_825, generated: 246_616, depth: 22 } },
);
/** Only elections, for a mutant whose two leaders would otherwise append to the same log. */
export const elections = instance(
  "elections",
  { servers: 3, terms: 2, entries: 1, lag: 1 },
  {
    symmetry: true,
    allow: { noEntries: (_before, _after, { name }) => name !== "appendEntry" && name !== "acceptEntries" },
    outOfReach: ["followerCommits", "committedBeforeLeadersDisk"],
    expect: { states: 5_036, generated: 32_045, depth: 25 },
  },
);
export const longQueue = instance(
  "long-queue",
  { servers: 2, terms: 2, entries: 1, lag: 3 },
  { symmetry: true, expect: { states: 11_014, generated: 61_088, depth: 29 } },
);
export const lagging = instance(
  "lagging",
  { servers: 3, terms: 2, entries: 1, lag: 1 },
  { default: false, symmetry: true, expect: { states: 409_150, generated: 3_374_333, depth: 40 } },
);
export const twoEntries = instance(
  "two-entries",
  { servers: 3, terms: 2, entries: 2, lag: 0 },
  { default: false, symmetry: true, expect: { states: 273_480, generated: 7_110_361, depth: 24 } },
);

// Instances that start from a prepared state, because the full state space is too large.

/**
 * Figure 8 of the Raft paper. The first server leads term 1 and the third leads term 2, each with an entry that nobody else
 * has. They are the candidates in terms 3 and 4.
 */
export const figure8 = instance(
  "figure-8",
  { servers: 3, terms: 4, entries: 2, lag: 0 },
  {
    init: stateAfter(
      { leader: s1, votes: [s1, s2], log: logOf(three, 1), commitIndex: 0 },
      { leader: s3, votes: [s2, s3], log: logOf(three, 2), commitIndex: 0 },
    ),
    allow: {
      noCrashes,
      turns: (_before, after, { name, args }) =>
        name !== "timeout" || after.server[args.i].currentTerm === (args.i === s1 ? 3 : args.i === s3 ? 4 : 0),
      laterTerms: (before, _after, { name, args }) => name !== "appendEntry" || before.server[args.i].currentTerm > 2,
    },
    expect: { states: 40_581, generated: 1_153_947, depth: 24 },
  },
);

/** The first server has committed an entry, and may be replaced by the second during a read. */
export const reading = instance(
  "reading",
  { servers: 3, terms: 2, entries: 2, lag: 0, reads: 1 },
  {
    default: false,
    init: oneCommitted,
    allow: { candidate: onlyCandidate(s2) },
    expect: { states: 420_124, generated: 13_394_037, depth: 23 },
  },
);

/** The first server has committed an entry, and makes any one change. The second may replace it at any time. */
export const oneChange = instance(
  "one-change",
  { servers: 3, terms: 2, entries: 2, lag: 0, voters: 3 },
  {
    init: oneCommitted,
    allow: { candidate: onlyCandidate(s2) },
    outOfReach: ["twoChangesCommitted"],
    expect: { states: 23_382, generated: 591_495, depth: 17 },
  },
);

/**
 * Two changes in a row. The first server has committed an entry. It removes the third server, and then adds it again, removes
 * the second or removes itself. The second may replace it at any time.
 */
export const twoChanges = instance(
  "two-changes",
  { servers: 3, terms: 2, entries: 3, lag: 0, voters: 3 },
  {
    default: false,
    init: oneCommitted,
    allow: {
      candidate: onlyCandidate(s2),
      proposals: (before, _after, { name, args }) => {
        if (name === "changeVoters") return args.i === s1 && (before.server[s1].log.length > 1 || !args.voters.includes(s3));
        return name !== "appendEntry" || args.i === s2;
      },
    },
    expect: { states: 171_704, generated: 9_115_081, depth: 20 },
  },
);

/** A small part of `twoChanges`, for a mutant: the first server removes both others, and nobody crashes. */
export const twoRemovals = instance(
  "two-removals",
  { servers: 3, terms: 2, entries: 3, lag: 0, voters: 3 },
  {
    init: oneCommitted,
    allow: {
      noCrashes,
      candidate: onlyCandidate(s2),
      removals: (_before, _after, { name, args }) => {
        if (name === "changeVoters") return args.i === s1 && args.voters.includes(s1) && !args.voters.includes(s3);
        return name !== "appendEntry";
      },
    },
    expect: { states: 1_784, generated: 93_688, depth: 16 },
  },
);

/** Like `oneChange`, but with a lagging disk, so that a crash can undo a change that is already in use. */
export const laggingChange = instance(
  "lagging-change",
  { servers: 3, terms: 2, entries: 2, lag: 1, voters: 3 },
  {
    default: false,
    init: oneCommitted,
    allow: { candidate: onlyCandidate(s2) },
    outOfReach: ["twoChangesCommitted"],
    expect: { states: 1_800_308, generated: 19_069_564, depth: 31 },
  },
);

const removalBegun = stateAfter(
  { leader: s1, votes: servers, log: [...logOf(servers, 1), ...logOf(three, 1)], commitIndex: 1 },
  { leader: s2, votes: [s2, s3, s4], log: logOf(servers, 1), commitIndex: 1 },
);
const secondRemovesThird: Allowed = (_before, _after, { name, args }) => {
  if (name === "changeVoters") return args.i === s2 && args.voters.length === 3 && !args.voters.includes(s3);
  return name !== "appendEntry" || args.i === s2;
};

/**
 * Of four servers, the first has begun to remove the fourth, and nobody else knows. The second leads term 2 and may remove the
 * third. The first is the candidate in term 3.
 */
export const competingChanges = instance(
  "competing-changes",
  { servers: 4, terms: 3, entries: 3, lag: 0, voters: 4 },
  {
    default: false,
    init: removalBegun,
    allow: { noCrashes, candidate: onlyCandidate(s1), proposals: secondRemovesThird },
    outOfReach: ["twoChangesCommitted"],
    expect: { states: 149_824, generated: 13_592_611, depth: 23 },
  },
);

/** Changes take effect when they are applied. The first server removes the third and then the second. Any may be elected. */
export const changesOnApply = instance(
  "changes-on-apply",
  { servers: 3, terms: 2, entries: 2, lag: 0, voters: 3, changesOnApply: true },
  {
    default: false,
    init: elected,
    allow: {
      removals: (_before, _after, { name, args }) => {
        if (name === "changeVoters") return args.voters.includes(s1) && !args.voters.includes(s3);
        return name !== "appendEntry" || args.i !== s1;
      },
    },
    expect: { states: 299_652, generated: 10_242_100, depth: 24 },
  },
);

// Instances that refine the replicated log. The prepared ones are small, and each makes a few rules matter.

/** These servers never hear of a later term. */
const isolated =
  (...cutOff: ServerId[]): Allowed =>
  (_before, _after, { name, args }) =>
    name !== "updateTerm" || !cutOff.includes(args.i);
const onlyAppendsIn =
  (term: number): Allowed =>
  (before, _after, { name, args }) =>
    name !== "appendEntry" || before.server[args.i].currentTerm === term;

export const refined = instance(
  "refined",
  { servers: 2, terms: 2, entries: 1, lag: 1, refines: true },
  { symmetry: true, expect: { states: 1_489, generated: 7_120, depth: 27 } },
);

/** The first server leads, and the second may replace it at any time. */
export const takeover = instance(
  "takeover",
  { servers: 3, terms: 2, entries: 1, lag: 0, refines: true },
  { init: elected, allow: { candidate: onlyCandidate(s2) }, expect: { states: 1_251, generated: 15_220, depth: 15 } },
);

/** The first server has the longest log, but the others have committed an entry of a later term. */
export const longerLog = instance(
  "longer-log",
  { servers: 3, terms: 3, entries: 2, lag: 0, refines: true },
  {
    init: stateAfter(
      { leader: s1, votes: [s1, s2], log: logOf(three, 1, 1), commitIndex: 0 },
      { leader: s3, votes: [s2, s3], log: logOf(three, 2), commitIndex: 1 },
    ),
    allow: { candidate: onlyCandidate(s1), partition: isolated(s3) },
    expect: { states: 4_478, generated: 82_399, depth: 15 },
  },
);

/** The first server still acts as the leader during a read, while the second replaces it. */
export const staleLeader = instance(
  "stale-leader",
  { servers: 3, terms: 2, entries: 2, lag: 0, reads: 1, refines: true },
  {
    init: oneCommitted,
    allow: { noCrashes, candidate: onlyCandidate(s2), partition: isolated(s1) },
    expect: { states: 1_685, generated: 43_956, depth: 16 },
  },
);

const oldEntryInherited = stateAfter(
  { leader: s1, votes: [s1, s2], log: logOf(three, 1), commitIndex: 0 },
  { leader: s3, votes: [s2, s3], log: logOf(three, 2), commitIndex: 0 },
  { leader: s1, votes: [s1, s2], log: logOf(three, 1), commitIndex: 0 },
);

/** The last two steps of Figure 8: the first server leads term 3 with its entry of term 1, and the third may still win. */
export const oldEntry = instance(
  "old-entry",
  { servers: 3, terms: 4, entries: 2, lag: 0, refines: true },
  {
    init: oldEntryInherited,
    allow: { noCrashes, candidate: onlyCandidate(s3), partition: isolated(s1), lastTerm: onlyAppendsIn(4) },
    expect: { states: 74, generated: 1_116, depth: 13 },
  },
);

/** A single server is its own majority, so nothing but its own guards holds a read back. */
export const alone = instance(
  "alone",
  { servers: 1, terms: 1, entries: 2, lag: 1, reads: 1, refines: true },
  { expect: { states: 120, generated: 338, depth: 13 } },
);

/** The first server shrinks the cluster to one in two changes, which each server applies when it likes. */
export const appliedRemovals = instance(
  "applied-removals",
  { servers: 3, terms: 2, entries: 3, lag: 0, voters: 3, changesOnApply: true, refines: true },
  {
    init: elected,
    allow: {
      noCrashes,
      candidate: onlyCandidate(s2),
      partition: isolated(s1),
      proposals: (before, _after, { name, args }) => {
        const { length } = before.server[s1].log;
        if (name === "changeVoters") return args.i === s1 && args.voters.length === 2 - length && !args.voters.includes(s3);
        return name !== "appendEntry" || (args.i === s1 && length === 2);
      },
      noLaterReplication: (before, _after, { name, args }) =>
        name !== "acceptEntries" || before.server[args.i].currentTerm === 1,
    },
    expect: { states: 5_969, generated: 242_049, depth: 18 },
  },
);

/** Like `competingChanges`, but the changes are the first entries, and take effect when they are applied. */
export const competingOnApply = instance(
  "competing-on-apply",
  { servers: 4, terms: 3, entries: 1, lag: 0, voters: 4, changesOnApply: true, refines: true },
  {
    init: stateAfter(
      { leader: s1, votes: servers, log: logOf(three, 1), commitIndex: 0 },
      { leader: s2, votes: [s2, s3, s4], log: [], commitIndex: 0 },
    ),
    allow: {
      noCrashes,
      candidate: onlyCandidate(s1),
      partition: isolated(s2),
      proposals: (_before, _after, { name, args }) =>
        name === "changeVoters" ? !args.voters.includes(s3) : name !== "appendEntry",
    },
    outOfReach: ["twoChangesCommitted"],
    expect: { states: 1_812, generated: 35_718, depth: 19 },
  },
);

/** The leader can commit an entry that its own disk lacks, and then crash. */
export const slowDisks = instance(
  "slow-disks",
  { servers: 3, terms: 1, entries: 1, lag: 1, refines: true },
  { init: elected, expect: { states: 829, generated: 7_016, depth: 14 } },
);

/** The first server can lose an entry that the second has stored, and then vote for the third. */
export const laggingTakeover = instance(
  "lagging-takeover",
  { servers: 3, terms: 2, entries: 1, lag: 1, refines: true },
  {
    init: elected,
    allow: { candidate: onlyCandidate(s3), partition: isolated(s2) },
    expect: { states: 4_626, generated: 39_965, depth: 24 },
  },
);

/** The second server can start an election while an entry still waits for its disk, and lose both in a crash. */
export const laggingCandidate = instance(
  "lagging-candidate",
  { servers: 3, terms: 2, entries: 1, lag: 2 },
  {
    init: elected,
    allow: {
      candidate: onlyCandidate(s2),
      partition: isolated(s1),
      firstTerm: onlyAppendsIn(1),
      crashes: (_before, _after, { name, args }) => name !== "stepDown" && (name !== "restart" || args.i === s2),
      noHeartbeats: (_before, _after, { name, args }) => name !== "acceptEntries" || args.count > 0,
    },
    expect: { states: 919, generated: 10_301, depth: 21 },
  },
);

const five = ids("server", 5).values;
const s5 = five[4];

/**
 * The first server has committed its entry of term 1 in term 3. The third, which led term 2, has another entry there. The
 * second is still in term 1. It hears from these leaders in any order, and may crash before their terms are on its disk.
 */
export const laggingTerm = instance(
  "lagging-term",
  { servers: 5, terms: 3, entries: 2, lag: 2 },
  {
    init: stateAfter(
      { leader: s1, votes: [s1, s2, s3], log: logOf(five, 1), commitIndex: 0 },
      { leader: s3, votes: [s3, s4, s5], log: logOf(five, 2), commitIndex: 0 },
      { leader: s1, votes: [s1, s4, s5], log: logOf(five, 1, 3), commitIndex: 2 },
    ),
    allow: {
      onlySecond: (_before, _after, { args }) => "i" in args && args.i === s2,
      noElections: (_before, _after, { name }) => name !== "timeout" && name !== "grantVote",
    },
    outOfReach: ["committedBeforeLeadersDisk"],
    expect: { states: 1_218, generated: 67_280, depth: 13 },
  },
);

/** A small part of `competingChanges`: only the first and third servers reach term 3, in which nothing is replicated. */
export const competingRemovals = instance(
  "competing-removals",
  { servers: 4, terms: 3, entries: 3, lag: 0, voters: 4, refines: true },
  {
    init: removalBegun,
    allow: {
      noCrashes,
      candidate: onlyCandidate(s1),
      partition: isolated(s2, s4),
      proposals: secondRemovesThird,
      replication: (before, _after, { name, args }) =>
        name !== "acceptEntries" || (args.i !== s1 && before.server[args.i].currentTerm === 2),
    },
    outOfReach: ["twoChangesCommitted"],
    expect: { states: 308, generated: 21_783, depth: 13 },
  },
);

/** Entries of one term differ, so their order and their commands matter. */
export const twoCommands = instance(
  "two-commands",
  { servers: 2, terms: 2, entries: 2, lag: 0, values: 2, refines: true },
  { symmetry: true, expect: { states: 4_489, generated: 53_597, depth: 18 } },
);

/** Clients submit two commands, and may retry them with the next leader. */
export const requests = instance(
  "requests",
  { servers: 2, terms: 2, entries: 2, lag: 0, values: 2, refines: true, requests: true },
  { symmetry: true, expect: { states: 8_363, generated: 110_610, depth: 23 } },
);

const noRequests = { requests: [] };

/** The first server still takes requests after the second has replaced it. */
export const staleRequests = instance(
  "stale-requests",
  { servers: 3, terms: 2, entries: 2, lag: 0, values: 2, refines: true, requests: true },
  {
    init: { ...elected, ...noRequests },
    allow: { noCrashes, candidate: onlyCandidate(s2), partition: isolated(s1) },
    expect: { states: 3_527, generated: 73_812, depth: 18 },
  },
);

/** The first server is confirmed as the leader during one read, and replaced before the next. */
export const twoReads = instance(
  "two-reads",
  { servers: 3, terms: 2, entries: 2, lag: 0, reads: 2, refines: true },
  {
    init: oneCommitted,
    allow: { noCrashes, candidate: onlyCandidate(s2), partition: isolated(s1), lastTerm: onlyAppendsIn(2) },
    expect: { states: 868, generated: 22_419, depth: 16 },
  },
);

/** Every run of three servers and two terms. */
export const refinedElections = instance(
  "refined-elections",
  { servers: 3, terms: 2, entries: 1, lag: 0, refines: true },
  { symmetry: true, expect: { states: 20_825, generated: 246_616, depth: 22 } },
);

/** A change of the members takes effect when it is appended, as in the implementation. */
export const refinedChange = instance(
  "refined-change",
  { servers: 3, terms: 2, entries: 2, lag: 0, voters: 3, refines: true },
  {
    default: false,
    init: oneCommitted,
    allow: { candidate: onlyCandidate(s2) },
    outOfReach: ["twoChangesCommitted"],
    expect: { states: 23_382, generated: 591_495, depth: 17 },
  },
);

// Instances with the freedoms that other implementations take.

const free = { refines: true, freedoms: true };

/** Every run of three servers and two terms. Like a restart, `lowerCommitIndex` adds steps here, but no states of its own. */
export const freedoms = instance(
  "freedoms",
  { servers: 3, terms: 2, entries: 1, lag: 0, ...free },
  { symmetry: true, expect: { states: 33_471, generated: 437_624, depth: 22 } },
);

/** A server that voted for the loser of the election may record the winner as its vote. */
export const freeVotes = instance(
  "free-votes",
  { servers: 3, terms: 1, entries: 1, lag: 0, ...free },
  { symmetry: true, allow: { noCrashes }, expect: { states: 69, generated: 907, depth: 12 } },
);

/** The second server may replace the first at any time, and a crash can undo the deletion of an entry. */
export const freeTakeover = instance(
  "free-takeover",
  { servers: 3, terms: 2, entries: 1, lag: 1, ...free },
  {
    init: elected,
    allow: { candidate: onlyCandidate(s2) },
    outOfReach: ["voteReplaced"],
    expect: { states: 30_663, generated: 274_124, depth: 29 },
  },
);

/** The first server has committed one entry, and may have to delete the next. Followers may fall back to the first. */
export const freeSuffix = instance(
  "free-suffix",
  { servers: 3, terms: 2, entries: 2, lag: 0, ...free },
  {
    init: oneCommitted,
    allow: { noCrashes, candidate: onlyCandidate(s2) },
    outOfReach: ["voteReplaced"],
    expect: { states: 3_172, generated: 90_978, depth: 16 },
  },
);

/** Clients submit two commands, and a leader may log one of them again. */
export const retries = instance(
  "retries",
  { servers: 2, terms: 1, entries: 3, lag: 0, values: 2, requests: true, ...free },
  { symmetry: true, allow: { noCrashes }, expect: { states: 660, generated: 20_832, depth: 17 } },
);

// Instances in which a leader commits what every server stores, and the others learn of commits from any message.

const early = { ...free, earlyCommits: true };

/** Every run of three servers and two terms. */
export const earlyCommits = instance(
  "early-commits",
  { servers: 3, terms: 2, entries: 1, lag: 0, ...early },
  { default: false, symmetry: true, expect: { states: 39_774, generated: 572_825, depth: 23 } },
);

/** Every run of two servers with lagging disks. The third term can test what the second has committed. */
export const earlyLagging = instance(
  "early-lagging",
  { servers: 2, terms: 3, entries: 1, lag: 1, ...early },
  { symmetry: true, outOfReach: ["logTruncated"], expect: { states: 24_842, generated: 142_921, depth: 37 } },
);

/** A single server needs no acknowledgements, but must still wait for its own disk. */
export const earlyAlone = instance(
  "early-alone",
  { servers: 1, terms: 2, entries: 1, lag: 1, ...early },
  { outOfReach: ["logTruncated"], expect: { states: 80, generated: 190, depth: 13 } },
);

/** Like `oldEntry`, but the first server may commit its entry of term 1 once it has replaced that of the third. */
export const earlyOldEntry = instance(
  "early-old-entry",
  { servers: 3, terms: 4, entries: 1, lag: 0, ...early },
  {
    init: oldEntryInherited,
    allow: { candidate: onlyCandidate(s3) },
    expect: { states: 4_716, generated: 66_567, depth: 19 },
  },
);

/** The second server may inherit a change of the voters, and commit it without an entry of its own. */
export const earlyChange = instance(
  "early-change",
  { servers: 3, terms: 2, entries: 1, lag: 0, voters: 3, changesOnApply: true, ...early },
  {
    init: elected,
    allow: { candidate: onlyCandidate(s2) },
    outOfReach: ["voteReplaced", "twoChangesCommitted"],
    expect: { states: 26_579, generated: 440_915, depth: 21 },
  },
);

/** The only voter adds a second, and may commit that as soon as its own disk has it. */
export const secondVoter = instance(
  "second-voter",
  { servers: 2, terms: 2, entries: 2, lag: 1, voters: 1, soleVoterCommits: true, ...early },
  {
    init: stateAfter({ leader: s1, votes: [s1], log: logOf([s1], 1), commitIndex: 1 }),
    allow: {
      candidate: onlyCandidate(s2),
      fewSteps: (_before, _after, { name }) => !["appendEntry", "stepDown", "recordLeader"].includes(name),
    },
    outOfReach: ["twoChangesCommitted", "logTruncated"],
    expect: { states: 7_436, generated: 61_955, depth: 23 },
  },
);

/** A leader that is one of three voters may not commit alone. */
export const noSoleVoter = instance(
  "no-sole-voter",
  { servers: 3, terms: 2, entries: 1, lag: 0, soleVoterCommits: true, ...early },
  {
    init: elected,
    allow: { candidate: onlyCandidate(s2), noCrashes },
    outOfReach: ["voteReplaced"],
    expect: { states: 462, generated: 6_941, depth: 15 },
  },
);

// Mutants.

const always = () => true;

export const votesTwice = mutant(elections, "a server votes twice in a term", {
  actions: { grantVote: { guard: { notVoted: (s, { i, j }) => i !== j && s.server[i].votedFor !== i } } },
  breaks: "electionSafety",
  after: 12,
});

/** The model has one log for each term. This bound keeps two leaders of a term from overfilling a log of one entry. */
const isFirstEntry = (s: Pick<Read<typeof two.spec.state>, "server" | "sent">, { i }: { readonly i: ServerId }) => {
  const { writes, log, currentTerm } = s.server[i];
  return writes.length === 0 && log.length === 0 && s.sent[currentTerm].log.length === 0;
};

export const halfElects = mutant(two, "the votes of half of the servers elect a leader", {
  actions: {
    becomeLeader: {
      guard: {
        elected: (s, { i }) => s.sent[s.server[i].currentTerm].candidate[i].votes.size * 2 >= two.spec.state.server.keys.size,
      },
    },
    appendEntry: { guard: { room: isFirstEntry } },
  },
  breaks: "electionSafety",
  after: 6,
  also: ["leaderCompleteness", "stateMachineSafety"],
});

export const votesForAnyLog = mutant(twoTerms, "a server votes for a candidate whose log is behind its own", {
  actions: { grantVote: { guard: { upToDate: always } } },
  breaks: "leaderCompleteness",
  after: 12,
  also: ["stateMachineSafety"],
});

export const countsOwnMemory = mutant(laggingTakeover, "a leader counts an entry that is only in its memory", {
  actions: {
    advanceCommitIndex: {
      guard: {
        acknowledged: (s, { i, index }) =>
          three.some((j) => j !== i && s.sent[s.server[i].currentTerm].acknowledged[j] >= index),
      },
    },
  },
  breaks: "leaderCompleteness",
  after: 12,
  also: ["stateMachineSafety", "replicatedLog"],
});

export const acceptsAfterAnyEntry = mutant(longerLog, "a follower does not compare the term of the previous entry", {
  actions: {
    acceptEntries: { guard: { previousEntryMatches: (s, { i, prevLogIndex }) => prevLogIndex <= s.server[i].log.length } },
  },
  breaks: "logMatching",
  after: 3,
  also: ["leaderCompleteness", "stateMachineSafety", "replicatedLog"],
});

export const commitsUnannounced = mutant(two, "a follower commits more than the leader has", {
  actions: {
    acceptEntries: {
      guard: { sent: (s, { i, prevLogIndex, count }) => prevLogIndex + count <= s.sent[s.server[i].currentTerm].log.length },
    },
  },
  breaks: "stateMachineSafety",
  after: 9,
});

export const countsEarlierTerms = mutant(figure8, "an entry of an earlier term is committed by counting its copies", {
  actions: { advanceCommitIndex: { guard: { ownTerm: always } } },
  breaks: "leaderCompleteness",
  after: 13,
  also: ["stateMachineSafety"],
});

export const recoversLaterCommit = mutant(
  laggingTerm,
  "a server restarts with a commit index from a term that its disk lacks",
  {
    actions: { restart: { guard: { termOnDisk: always } } },
    breaks: "stateMachineSafety",
    after: 7,
  },
);

export const readsTooSoon = mutant(twoReading, "a new leader answers a read before it has committed an entry", {
  actions: { answerRead: { guard: { ownTermCommitted: always } } },
  breaks: "readsLinearizable",
  after: 14,
});

export const readsUnconfirmed = mutant(staleLeader, "a leader answers a read without confirming that it still leads", {
  actions: { answerRead: { guard: { confirmed: always } } },
  breaks: "readsLinearizable",
  after: 9,
  also: ["replicatedLog"],
});

export const changesSeveral = mutant(oneChange, "a leader removes two voters at once", {
  actions: { changeVoters: { guard: { oneServer: (_s, { i, voters }) => voters.length === 1 && voters[0] === i } } },
  breaks: "leaderCompleteness",
  after: 6,
  also: ["stateMachineSafety"],
});

export const changesOverlap = mutant(twoRemovals, "a change begins before the previous one is committed", {
  actions: { changeVoters: { guard: { noPendingChange: always } } },
  breaks: "leaderCompleteness",
  after: 7,
});

export const changesTooSoon = mutant(competingRemovals, "a leader changes the voters before it has committed an entry", {
  actions: { changeVoters: { guard: { ownTermCommitted: always } } },
  breaks: "leaderCompleteness",
  after: 8,
});

export const campaignsWithOldVoters = mutant(appliedRemovals, "a server campaigns with two changes still to apply", {
  actions: { timeout: { guard: { votersAreRecent: always } } },
  breaks: "leaderCompleteness",
  after: 14,
});

export const neverCommits = mutant(two, "a leader never commits", {
  actions: { advanceCommitIndex: { when: false } },
  breaks: "followerCommits",
});

export const waitsForOwnDisk = mutant(oneTerm, "a leader commits only when it has no pending writes", {
  actions: {
    advanceCommitIndex: { guard: { leader: (s, { i }) => s.server[i].role === "leader" && s.server[i].writes.length === 0 } },
  },
  breaks: "committedBeforeLeadersDisk",
});

export const neverConfirms = mutant(twoReading, "followers never confirm their leader", {
  actions: { confirmLeader: { when: false } },
  breaks: "readAnswered",
});

export const neverApplies = mutant(appliedRemovals, "a committed change is never applied", {
  actions: { applyChange: { when: false } },
  breaks: "twoChangesCommitted",
  also: ["followerCommits"],
});

export const losesCommitted = mutant(takeover, "a server without a committed entry is elected", {
  actions: { grantVote: { guard: { upToDate: always } } },
  breaks: "replicatedLog",
  after: 9,
  also: ["leaderCompleteness", "stateMachineSafety"],
});

export const prefersLongerLog = mutant(longerLog, "a server votes for the longer log, whatever its last term", {
  actions: {
    grantVote: {
      guard: { upToDate: (s, { i, j }) => s.sent[s.server[i].currentTerm].candidate[j].lastLogIndex >= s.server[i].log.length },
    },
  },
  breaks: "leaderCompleteness",
  after: 5,
  also: ["stateMachineSafety", "replicatedLog"],
});

export const readsStale = mutant(staleLeader, "a replaced leader answers a read", {
  actions: { answerRead: { guard: { confirmed: always } } },
  breaks: "replicatedLog",
  after: 9,
  also: ["readsLinearizable"],
});

export const commitsOldEntry = mutant(oldEntry, "a leader commits an old entry that its successor overwrites", {
  actions: { advanceCommitIndex: { guard: { ownTerm: always } } },
  breaks: "replicatedLog",
  after: 9,
  also: ["leaderCompleteness", "stateMachineSafety"],
});

export const appliesOldChange = mutant(competingOnApply, "a server goes back to earlier voters", {
  actions: { applyChange: { guard: { laterChange: always } } },
  breaks: "changesApplyInOrder",
  after: 6,
});

export const sendsAnotherCommand = mutant(twoCommands, "a leader sends its first command in place of a later one of its term", {
  actions: {
    appendEntry: {
      effect: (s, args) => {
        twoCommands.spec.actions.appendEntry.effect(s, args);
        const { currentTerm } = s.server[args.i];
        const { log } = s.sent[currentTerm];
        const [first] = log.filter(({ term }) => term === currentTerm);
        log[log.length - 1] = first;
      },
    },
  },
  breaks: "replicatedLog",
  after: 8,
  also: ["logMatching", "leaderCompleteness", "stateMachineSafety"],
});

export const inventsCommand = mutant(requests, "a leader logs another command than the one that it was sent", {
  actions: { appendEntry: { effect: (s, { i }) => requests.spec.actions.appendEntry.effect(s, { i, value: 1 }) } },
  breaks: "replicatedLog",
  after: 8,
});

export const logsRetry = mutant(requests, "a leader looks for a retried command only among the entries of its own term", {
  actions: {
    appendEntry: {
      guard: {
        notInLog: (s, { i, value }) =>
          s.server[i].log.every((entry) => entry.term < s.server[i].currentTerm || entry.value !== value),
      },
    },
  },
  breaks: "replicatedLog",
  after: 14,
});

type State = Read<typeof requests.spec.state>;

export const acknowledgesEarly = mutant(requests, "a command is acknowledged as soon as it is in a log", {
  // The spec's type leaves out the clients' actions.
  actions: {
    acknowledge: {
      guard: {
        committed: (s: State, { command }: { command: number }) =>
          [s1, s2].some((i) => s.server[i].log.some(({ value }) => value === command)),
      },
    },
  } as object,
  breaks: "replicatedLog",
  after: 7,
});

export const reusesConfirmation = mutant(twoReads, "a confirmation from before a read began counts for that read", {
  actions: {
    answerRead: {
      guard: {
        confirmed: (s, { i }) => {
          const { confirmed } = s.sent[s.server[i].currentTerm];
          const voters = twoReads.spec.state.server.keys;
          return 2 * voters.count((j) => j === i || confirmed[j] > 0) > voters.size;
        },
      },
    },
  },
  breaks: "replicatedLog",
  after: 11,
  also: ["readsLinearizable"],
});

export const truncatesMatching = mutant(freeSuffix, "a server that rejects a request deletes an entry that matches", {
  actions: { truncateLog: { guard: { conflicts: always } } },
  breaks: "stateMachineSafety",
  after: 1,
  also: ["leaderCompleteness", "replicatedLog"],
});

export const recordsCandidate = mutant(freeVotes, "a server replaces its vote with one for a candidate that has not won", {
  actions: {
    recordLeader: { guard: { elected: (s, { i, j }) => s.sent[s.server[i].currentTerm].candidate[j].votes.has(j) } },
    appendEntry: { guard: { room: isFirstEntry } },
  },
  breaks: "electionSafety",
  after: 7,
  also: ["stateMachineSafety", "replicatedLog"],
});

export const keepsItsVote = mutant(freeVotes, "a server never records the leader as its vote", {
  actions: { recordLeader: { when: false } },
  breaks: "voteReplaced",
});

export const neverTruncates = mutant(freeSuffix, "a server that rejects a request keeps the conflicting entry", {
  actions: { truncateLog: { when: false } },
  breaks: "logTruncated",
});

export const ignoresRetries = mutant(retries, "a leader never logs a command twice", {
  actions: {
    appendEntry: { guard: { notInLog: (s, { i, value }) => s.server[i].log.every((entry) => entry.value !== value) } },
  },
  breaks: "retryCommitted",
  also: ["followerCommits"],
});

/** The candidate still waits for its disk before it counts its own vote. That is not enough. */
export const asksEarly = mutant(laggingCandidate, "a candidate asks for votes before its term is on disk", {
  actions: {
    timeout: {
      effect: (s, { i }) => {
        laggingCandidate.spec.actions.timeout.effect(s, { i });
        const { currentTerm, log } = s.server[i];
        const request = s.sent[currentTerm].candidate[i];
        request.votes.add(i);
        request.lastLogTerm = lastTerm(log);
        request.lastLogIndex = log.length;
      },
    },
    becomeLeader: { guard: { candidate: (s, { i }) => s.server[i].role === "candidate" && s.server[i].writes.length === 0 } },
  },
  breaks: "leaderCompleteness",
  after: 15,
});

export const skipsOneServer = mutant(earlyOldEntry, "a leader commits an old entry that all servers but one store", {
  actions: {
    advanceCommitIndex: {
      guard: {
        acknowledged: (s, { i, index }) =>
          three.some((j) => j !== i && s.sent[s.server[i].currentTerm].acknowledged[j] >= index),
        ownTerm: always,
      },
    },
  },
  breaks: "leaderCompleteness",
  after: 7,
  also: ["stateMachineSafety", "replicatedLog"],
});

export const learnsIndexOnly = mutant(earlyChange, "a server takes over a commit index without comparing the entry", {
  actions: {
    learnCommitIndex: { guard: { committed: (s, { i, index }) => s.sent[s.server[i].currentTerm].commitIndex >= index } },
    // The wrongly committed entry may be deleted later, and then it cannot be applied.
    applyChange: {
      guard: { committed: (s, { i, index }) => index <= Math.min(s.server[i].commitIndex, s.server[i].log.length) },
    },
  },
  breaks: "stateMachineSafety",
  after: 10,
  also: ["replicatedLog"],
});

export const needsOwnEntry = mutant(earlyOldEntry, "a leader never commits an old entry by itself", {
  actions: {
    advanceCommitIndex: {
      guard: { ownTerm: (s, { i, index }) => s.server[i].log[index - 1].term === s.server[i].currentTerm },
    },
  },
  breaks: "oldEntryCommitted",
});

export const waitsForSecondVoter = mutant(secondVoter, "the only voter waits for the server that it adds", {
  actions: {
    advanceCommitIndex: {
      guard: {
        acknowledged: (s, { i, index }) => [s1, s2].every((j) => s.sent[s.server[i].currentTerm].acknowledged[j] >= index),
      },
    },
  },
  breaks: "secondVoterCommitted",
  also: ["oldEntryCommitted"],
});
