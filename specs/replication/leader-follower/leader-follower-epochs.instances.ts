// Instances of each replication mode with competing leaders, and their mutants.
import { ids, instancesOf, mutant } from "../../language/index.ts";
import { isAtLeast } from "../../prefixes.ts";
import { leaderFollowerEpochs } from "./leader-follower-epochs.ts";

export { leaderFollowerEpochs };

const instance = instancesOf(import.meta.url);

/** With three replicas, `semi-sync` is the same. */
export const majority = instance(
  leaderFollowerEpochs,
  { mode: "majority", replicas: 3, epochs: 2, entries: 1 },
  { name: "majority", symmetry: true, expect: { states: 1_237, generated: 11_962, depth: 18 } },
);
/** Three of four replicas store an entry, and two report in a failover. */
export const majorityOfFour = instance(
  leaderFollowerEpochs,
  { mode: "majority", replicas: 4, epochs: 2, entries: 1 },
  { name: "majority-of-four", symmetry: true, expect: { states: 4_270, generated: 60_673, depth: 23 } },
);
/** Two of four replicas store an entry, and three report in a failover. */
export const semiSync = instance(
  leaderFollowerEpochs,
  { mode: "semi-sync", replicas: 4, epochs: 2, entries: 1 },
  { name: "semi-sync", symmetry: true, expect: { states: 4_017, generated: 57_068, depth: 22 } },
);
export const sync = instance(
  leaderFollowerEpochs,
  { mode: "sync", replicas: 2, epochs: 2, entries: 2 },
  { name: "sync", symmetry: true, expect: { states: 1_333, generated: 10_708, depth: 16 } },
);
export const async = instance(
  leaderFollowerEpochs,
  { mode: "async", replicas: 2, epochs: 2, entries: 2 },
  { name: "async", symmetry: true, expect: { states: 2_654, generated: 20_783, depth: 16 } },
);

export const twoEntries = instance(
  leaderFollowerEpochs,
  { mode: "majority", replicas: 3, epochs: 2, entries: 2 },
  { name: "two-entries", symmetry: true, expect: { states: 15_389, generated: 241_219, depth: 21 } },
);
/** Four epochs are enough for figure 8 of the Raft paper. */
export const fourEpochs = instance(
  leaderFollowerEpochs,
  { mode: "majority", replicas: 3, epochs: 4, entries: 1 },
  { name: "four-epochs", default: false, symmetry: true, expect: { states: 965_759, generated: 9_874_751, depth: 32 } },
);

// Instances that check what clients are promised.

export const refined = instance(
  leaderFollowerEpochs,
  { mode: "majority", replicas: 3, epochs: 2, entries: 1, refines: true },
  { name: "refined", symmetry: true, expect: { states: 1_237, generated: 11_962, depth: 18 } },
);
export const refinedSemiSync = instance(
  leaderFollowerEpochs,
  { mode: "semi-sync", replicas: 3, epochs: 2, entries: 1, values: 2, refines: true },
  { name: "refined-semi-sync", symmetry: true, expect: { states: 2_499, generated: 24_450, depth: 18 } },
);
export const refinedSync = instance(
  leaderFollowerEpochs,
  { mode: "sync", replicas: 3, epochs: 2, entries: 1, values: 2, refines: true },
  { name: "refined-sync", symmetry: true, expect: { states: 1_966, generated: 18_503, depth: 19 } },
);
export const refinedMajority = instance(
  leaderFollowerEpochs,
  { mode: "majority", replicas: 3, epochs: 2, entries: 1, values: 2, refines: true },
  { name: "refined-majority", symmetry: true, expect: { states: 2_499, generated: 24_450, depth: 18 } },
);
export const asyncReplies = instance(
  leaderFollowerEpochs,
  { mode: "async", replicas: 2, epochs: 2, entries: 2, refines: true },
  { name: "async-replies", symmetry: true, expect: { states: 2_654, generated: 20_783, depth: 16 } },
);

/** Entries of one epoch differ, so their order matters. */
export const twoCommands = instance(
  leaderFollowerEpochs,
  { mode: "sync", replicas: 2, epochs: 2, entries: 2, values: 2, refines: true },
  { name: "two-commands", symmetry: true, expect: { states: 5_699, generated: 47_923, depth: 16 } },
);
/** Clients submit two commands, and may retry them with the next leader. */
export const requests = instance(
  leaderFollowerEpochs,
  { mode: "sync", replicas: 2, epochs: 2, entries: 2, values: 2, refines: true, requests: true },
  { name: "requests", symmetry: true, expect: { states: 8_581, generated: 79_808, depth: 21 } },
);

const [r1, r2, r3] = ids("replica", 3).values;
const leaders = [r1, r3, r1, r3];
const entryOf = (epoch: number) => ({ epoch, value: 0 });

/**
 * Figure 8 of the Raft paper. The first and third replicas have led epochs 1 and 2, each with an entry that nobody else has.
 * They may lead epochs 3 and 4, and cannot reach each other.
 */
export const figure8 = instance(
  leaderFollowerEpochs,
  { mode: "majority", replicas: 3, epochs: 4, entries: 2, refines: true },
  {
    name: "figure-8",
    init: {
      replica: (r) => {
        const epoch = r === r1 ? 1 : 2;
        return { epoch, log: r === r2 ? [] : [entryOf(epoch)], leads: r !== r2, commitIndex: 0 };
      },
      epoch: (epoch) => {
        const leader = epoch <= 2 ? leaders[epoch - 1] : null;
        const log = leader === null ? [] : [entryOf(epoch)];
        return {
          entered: [],
          last: { epoch: 0, index: 0 },
          leader,
          log,
          commitIndex: 0,
          stored: (r) => (r === leader ? 1 : 0),
        };
      },
    },
    allow: {
      partition: (_before, _after, { name, args }) =>
        name !== "enterEpoch" || args.r === r2 || args.r === leaders[args.epoch - 1],
      candidates: (_before, _after, { name, args }) => name !== "becomeLeader" || args.r !== r2,
    },
    deadlockAllowed: "the epochs have run out",
    expect: { states: 5_492, generated: 64_125, depth: 15 },
  },
);

const always = () => true;

export const anyoneLeads = mutant(majority, "any replica takes over", {
  actions: { becomeLeader: { guard: { upToDate: always } } },
  breaks: "committedSurvives",
  after: 8,
  also: ["appliedAgree"],
});

export const countsOldEntries = mutant(figure8, "an entry of an earlier epoch is committed by counting copies", {
  actions: { commit: { guard: { ownEpoch: always } } },
  breaks: "committedSurvives",
  after: 8,
  also: ["appliedAgree", "replicatedLog"],
});

const FourReplicas = ids("replica", 4);

export const halfCommits = mutant(majorityOfFour, "half of the replicas are a majority", {
  actions: {
    commit: {
      guard: { stored: (s, { r, index }) => FourReplicas.count((q) => s.epoch[s.replica[r].epoch].stored[q] >= index) >= 2 },
    },
  },
  breaks: "committedSurvives",
  after: 9,
  also: ["appliedAgree"],
});

export const tooFewReports = mutant(semiSync, "a failover needs only as many reports as a write needs copies", {
  actions: {
    becomeLeader: {
      guard: {
        upToDate: (s, { r }) => {
          const { entered, last } = s.epoch[s.replica[r].epoch];
          const position = (q: typeof r) => [last[q].epoch, last[q].index];
          return FourReplicas.count((q) => entered.has(q) && isAtLeast(position(r), position(q))) >= 2;
        },
      },
    },
  },
  breaks: "committedSurvives",
  after: 9,
  also: ["appliedAgree"],
});

export const acceptsAnywhere = mutant(sync, "the previous entry is not compared", {
  actions: { acceptEntries: { guard: { previousMatches: (s, { r, after }) => after <= s.replica[r].log.length } } },
  breaks: "logsMatch",
  after: 9,
  also: ["appliedAgree"],
});

export const appliesUncompared = mutant(majority, "a follower applies entries that it has not compared with the leader's", {
  actions: { learnCommit: { guard: { compared: (s, { r, index }) => index <= s.replica[r].log.length } } },
  breaks: "appliedAgree",
  after: 12,
});

export const neverLearns = mutant(majority, "followers apply nothing", {
  actions: {
    learnCommit: { guard: { committed: () => false } },
    installSnapshot: { guard: { committed: () => false } },
  },
  breaks: "followerApplies",
});

export const neverFailsOver = mutant(async, "only the first epoch has a leader", {
  actions: { becomeLeader: { guard: { upToDate: (s, { r }) => s.replica[r].epoch === 1 } } },
  breaks: "committedIsLost",
  also: ["deadlock"],
});

export const commitsAlone = mutant(refined, "a leader commits without enough copies", {
  actions: { commit: { guard: { stored: always } } },
  breaks: "replicatedLog",
  after: 10,
  also: ["committedSurvives", "appliedAgree"],
});

export const commitsOldEntry = mutant(figure8, "a leader commits an old entry that its successor overwrites", {
  actions: { commit: { guard: { ownEpoch: always } } },
  breaks: "replicatedLog",
  after: 10,
  also: ["committedSurvives", "appliedAgree"],
});

export const overwritesApplied = mutant(asyncReplies, "a follower overwrites entries that it has applied", {
  actions: { acceptEntries: { guard: { keepsApplied: always } } },
  breaks: "appliedWasCommitted",
  after: 9,
});

export const storesBackwards = mutant(twoCommands, "a follower stores the commands of a batch in reverse order", {
  actions: {
    acceptEntries: {
      effect: (s, { r, after, upTo }) => {
        twoCommands.spec.actions.acceptEntries.effect(s, { r, after, upTo });
        const { log, epoch } = s.replica[r];
        const batch = s.epoch[epoch].log.slice(after, upTo).reverse();
        for (const [i, { value }] of batch.entries()) log[after + i] = { epoch: log[after + i].epoch, value };
      },
    },
  },
  breaks: "replicatedLog",
  after: 8,
  also: ["logsMatch", "committedSurvives", "appliedAgree"],
});

export const inventsCommand = mutant(requests, "a leader logs another command than the one that it was sent", {
  actions: { appendEntry: { effect: (s, { r }) => requests.spec.actions.appendEntry.effect(s, { r, value: 1 }) } },
  breaks: "replicatedLog",
  after: 7,
});

export const logsRetry = mutant(requests, "a leader logs a retried command again", {
  actions: { appendEntry: { guard: { notInLog: always } } },
  breaks: "replicatedLog",
  after: 8,
});

export const returnsToOldEpoch = mutant(majority, "a replica goes back to an earlier epoch", {
  actions: { enterEpoch: { guard: { later: (s, { r, epoch }) => epoch !== s.replica[r].epoch } } },
  breaks: "committedSurvives",
  after: 9,
  also: ["appliedAgree"],
});

const pastLogs = [[entryOf(1), entryOf(1)], [entryOf(2)]];
const pastEpochOf = (r: typeof r1) => (r === r2 ? 1 : 2);

/**
 * The second replica has confirmed two entries to the first in epoch 1. The third has overwritten the first one's log in epoch 2.
 * The first may lead again in epoch 3, and the second in epoch 4.
 */
export const leadsAgain = instance(
  leaderFollowerEpochs,
  { mode: "sync", replicas: 3, epochs: 4, entries: 2 },
  {
    name: "leads-again",
    init: {
      replica: (r) => ({ epoch: pastEpochOf(r), log: pastLogs[pastEpochOf(r) - 1], leads: false, commitIndex: 0 }),
      epoch: (epoch) => {
        const log = pastLogs[epoch - 1] ?? [];
        return {
          entered: [],
          last: { epoch: 0, index: 0 },
          leader: epoch <= 2 ? leaders[epoch - 1] : null,
          log,
          commitIndex: 0,
          stored: (r) => (r === r1 || pastEpochOf(r) === epoch ? log.length : 0),
        };
      },
    },
    allow: {
      epochs: (_before, _after, { name, args }) =>
        name !== "enterEpoch" || args.epoch === 3 || (args.epoch === 4 && args.r === r2),
      leaders: (before, _after, { name, args }) =>
        name !== "becomeLeader" || args.r === r1 || before.replica[args.r].epoch === 4,
    },
    expect: { states: 398, generated: 5_355, depth: 15 },
  },
);

export const countsOldConfirmations = mutant(leadsAgain, "a leader counts confirmations from its earlier epochs", {
  actions: {
    commit: {
      guard: {
        stored: (s, { r, index }) =>
          [r1, r2, r3].every((q) =>
            leadsAgain.spec.state.epoch.keys.some((e) => s.epoch[e].leader === r && s.epoch[e].stored[q] >= index),
          ),
      },
    },
  },
  breaks: "committedSurvives",
  after: 8,
});
