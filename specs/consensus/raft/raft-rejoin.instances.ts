// Instances of Raft with a reused name, and mutants that take the new disk for the old one.
import { instancesOf, mutant } from "../../language/index.ts";
import { raftRejoin } from "./raft-rejoin.ts";

export { raftRejoin };

const instance = instancesOf(import.meta.url);

export const three = instance(
  raftRejoin,
  { servers: 3, founders: 3, terms: 2, entries: 4 },
  { name: "three", expect: { states: 6_640, generated: 43_092, depth: 17 } },
);
/** The lost disk was once the only voter, so its successor would need nobody else's vote. */
export const grown = instance(
  raftRejoin,
  { servers: 2, founders: 1, terms: 3, entries: 7 },
  { name: "grown", expect: { states: 4_332, generated: 30_823, depth: 23 } },
);
/** The cluster goes on after the new disk has its vote. */
export const two = instance(
  raftRejoin,
  { servers: 2, founders: 2, terms: 2, entries: 5 },
  { name: "two", expect: { states: 314, generated: 1_526, depth: 16 } },
);

export const votesWhileEmpty = mutant(three, "a new disk votes while its log is empty", {
  actions: { elect: { guard: { noEmptyJoiner: () => true } } },
  breaks: "leaderCompleteness",
  after: 10,
  also: ["majoritiesAreOfDisks"],
});

export const campaignsEarly = mutant(grown, "a new disk campaigns with a log from before it joined", {
  actions: { elect: { guard: { candidateCaughtUp: () => true } } },
  breaks: "leaderCompleteness",
  after: 15,
  also: ["majoritiesAreOfDisks"],
});

export const votesForOldLog = mutant(three, "a new disk votes for a log from before it joined", {
  actions: { elect: { guard: { votersJoinedEarlier: () => true } } },
  breaks: "leaderCompleteness",
  after: 12,
  also: ["majoritiesAreOfDisks"],
});

export const storesOnlyTerm = mutant(three, "a new disk notes the leader's term without its commit index", {
  actions: {
    replicate: {
      effect: (s, args) => {
        three.spec.actions.replicate.effect(s, args);
        s.server[args.follower].joinedAt.index = 0;
      },
    },
  },
  breaks: "leaderCompleteness",
  after: 12,
  also: ["majoritiesAreOfDisks"],
});

export const deposedLeaderConnects = mutant(three, "a deposed leader reaches the new disk", {
  actions: { replicate: { guard: { expectedDisk: () => true } } },
  breaks: "majoritiesAreOfDisks",
  after: 12,
  also: ["leaderCompleteness"],
});

export const startsEarly = mutant(three, "a new disk starts before the removal is committed", {
  actions: { replaceDisk: { guard: { removed: () => true } } },
  breaks: "majoritiesAreOfDisks",
  after: 4,
});

export const oldDiskReturns = mutant(two, "the old disk runs again", {
  actions: {
    replaceDisk: {
      effect: (s) => {
        s.server.a2.role = "follower";
        for (const disk of ["a", "b"]) s.server[disk].expectsOldDisk = s.server[disk].role === "leader";
      },
    },
  },
  breaks: "majoritiesAreOfDisks",
  after: 11,
});

export const neverPromoted = mutant(two, "a learner never gets its vote", {
  actions: { promoteLearner: { guard: { caughtUp: () => false } } },
  breaks: "rejoined",
});
