// Instances of asynchronous multi-leader replication with both conflict rules, and mutants that its properties catch.
import { instancesOf, mutant } from "../../language/index.ts";
import { multiLeaderAsync } from "./multi-leader-async.ts";

export { multiLeaderAsync };

const instance = instancesOf(import.meta.url);

export const siblings = instance(
  multiLeaderAsync,
  { conflicts: "siblings", replicas: 2, writes: 3, maxClock: 0 },
  { name: "siblings", expect: { states: 601, generated: 8_249, depth: 7 } },
);
export const lastWriterWins = instance(
  multiLeaderAsync,
  { conflicts: "last-writer-wins", replicas: 2, writes: 3, maxClock: 1 },
  { name: "last-writer-wins", expect: { states: 425, generated: 6_709, depth: 7 } },
);
export const threeReplicas = instance(
  multiLeaderAsync,
  { conflicts: "siblings", replicas: 3, writes: 3, maxClock: 0 },
  { name: "three-replicas", expect: { states: 24_205, generated: 686_629, depth: 10 }, default: false },
);
export const lastWriterWinsThree = instance(
  multiLeaderAsync,
  { conflicts: "last-writer-wins", replicas: 3, writes: 2, maxClock: 1 },
  { name: "last-writer-wins-three", expect: { states: 769, generated: 17_236, depth: 7 } },
);

const { write, merge } = lastWriterWins.spec.actions;

export const trustsClock = mutant(lastWriterWins, "a write gets the clock's time, even if it replaces a later version", {
  actions: {
    write: {
      effect: (s, args) => {
        write.effect(s, args);
        s.write[s.written].time = args.clock;
      },
    },
  },
  breaks: "readsReturnSurvivors",
  after: 2,
});

export const overwrites = mutant(lastWriterWins, "a received state replaces the replica's own", {
  actions: {
    merge: {
      effect: (s, args) => {
        s.replica[args.r].count = 0;
        merge.effect(s, args);
      },
    },
  },
  breaks: "seenOnlyGrows",
  after: 2,
  also: ["ownWritesAreSeen"],
});

export const dropsWrite = mutant(lastWriterWins, "a write is acknowledged and not stored", {
  actions: {
    write: {
      effect: (s) => {
        s.written++;
      },
    },
  },
  breaks: "ownWritesAreSeen",
  after: 1,
  also: ["converged"],
});

export const readsEverything = mutant(siblings, "a client has always read all earlier writes", {
  actions: { write: { guard: { wasReached: (s, { from, count }) => count === s.written && s.replica[from].count === count } } },
  breaks: "siblings",
});

export const neverMerges = mutant(lastWriterWins, "replicas exchange nothing", {
  actions: { merge: { when: false } },
  breaks: "converged",
});
