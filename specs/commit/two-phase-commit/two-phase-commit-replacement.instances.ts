// Instances of two-phase commit in which nodes lose their disks, and mutants whose shortcuts break atomicity.
import { instancesOf, mutant } from "../../language/index.ts";
import { twoPhaseCommitReplacement } from "./two-phase-commit-replacement.ts";

export { twoPhaseCommitReplacement };

const instance = instancesOf(import.meta.url);

export const presumedAbort = instance(
  twoPhaseCommitReplacement,
  { stores: 2, presumed: "abort" },
  { name: "presumed-abort", symmetry: true, expect: { states: 4_367, generated: 29_019, depth: 18 } },
);
export const presumedCommit = instance(
  twoPhaseCommitReplacement,
  { stores: 2, presumed: "commit" },
  { name: "presumed-commit", symmetry: true, expect: { states: 3_325, generated: 19_646, depth: 18 } },
);

export const threeStores = instance(
  twoPhaseCommitReplacement,
  { stores: 3, presumed: "abort" },
  { name: "three-stores", symmetry: true, expect: { states: 30_624, generated: 299_098, depth: 23 } },
);
export const fourStores = instance(
  twoPhaseCommitReplacement,
  { stores: 4, presumed: "abort" },
  { name: "four-stores", symmetry: true, default: false, expect: { states: 177_898, generated: 2_288_766, depth: 28 } },
);

export const lostCommits = instance(
  twoPhaseCommitReplacement,
  { stores: 2, presumed: "abort", losesCommits: true },
  { name: "lost-commits", symmetry: true, expect: { states: 21_106, generated: 212_339, depth: 22 } },
);
export const lostCommitAtOneStore = instance(
  twoPhaseCommitReplacement,
  { stores: 1, presumed: "abort", losesCommits: true },
  { name: "lost-commit-at-one-store", expect: { states: 1_093, generated: 5_550, depth: 16 } },
);

const Store = presumedAbort.spec.state.log.keys;

export const votesAtOnce = mutant(presumedAbort, "a new store votes in an earlier transaction", {
  actions: { vote: { guard: { sees: () => true } } },
  breaks: "agreement",
  after: 7,
});

export const acknowledgesHeld = mutant(presumedAbort, "a new store acknowledges what its resource manager still holds", {
  actions: { acknowledge: { guard: { finished: (s, { store }) => s.log[store] !== "prepared" } } },
  breaks: "agreement",
  after: 9,
});

export const noFence = mutant(presumedAbort, "a store reports without a fence", {
  actions: { report: { guard: { fenced: () => true } } },
  breaks: "agreement",
  after: 10,
});

export const hearsOne = mutant(presumedAbort, "the new coordinator hears only one store", {
  actions: { succeed: { guard: { all: (s) => Store.some((store) => s.report[store] !== null) } } },
  breaks: "agreement",
  after: 11,
});

export const presumesAbort = mutant(presumedAbort, "the new coordinator aborts what no store has committed", {
  actions: { succeed: { guard: { proven: (s, { outcome }) => outcome === (s.done.has("commit") ? "commit" : "abort") } } },
  breaks: "agreement",
  also: ["operatorCommits"],
  after: 12,
});

export const guesses = mutant(presumedAbort, "the operator guesses", {
  actions: { resolve: { guard: { informed: () => true } } },
  breaks: "agreement",
  after: 11,
});

export const leftRunning = mutant(presumedAbort, "the operator leaves the old coordinator running", {
  actions: { answer: { guard: { running: () => true } } },
  breaks: "agreement",
  after: 13,
});

export const takesOldId = mutant(presumedAbort, "the new coordinator takes an old id", {
  actions: { begin: { guard: { ownId: () => true } } },
  breaks: "once",
  after: 8,
});

export const neverResolves = mutant(presumedAbort, "the operator can resolve nothing", {
  actions: { resolve: { guard: { inDoubt: () => false } } },
  breaks: "operatorCommits",
});

export const staysOut = mutant(presumedAbort, "a new store carries nothing out", {
  actions: { carryOut: { guard: { inDoubt: (s, { store }) => s.log[store] === "prepared" && s.lost.store !== store } } },
  breaks: "newStoreCommits",
});

export const abortsForgotten = mutant(lostCommitAtOneStore, "a store aborts work whose outcome it has forgotten", {
  actions: {
    sweep: { guard: { remembered: (s, { store, outcome }) => outcome === (s.who.forgot.has(store) ? "abort" : s.log[store]) } },
  },
  breaks: "agreement",
  after: 8,
});

export const commitsForgotten = mutant(lostCommitAtOneStore, "a store commits work whose outcome it has forgotten", {
  actions: {
    sweep: {
      guard: { remembered: (s, { store, outcome }) => outcome === (s.who.forgot.has(store) ? "commit" : s.log[store]) },
    },
  },
  breaks: "agreement",
  after: 6,
});

export const trustsPresumption = mutant(lostCommitAtOneStore, "a new store aborts what it holds because abort is presumed", {
  actions: {
    carryOut: {
      guard: {
        told: (s, { store, outcome }) => outcome === (s.who.acknowledged.has(store) ? "abort" : s.old.decision),
      },
    },
  },
  breaks: "agreement",
  after: 8,
});
