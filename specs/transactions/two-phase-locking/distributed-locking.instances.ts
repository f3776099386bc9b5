// Instances of distributed locking, with and without coordinator crashes, and its mutants.
import { instancesOf, mutant } from "../../language/index.ts";
import { distributedLocking } from "./distributed-locking.ts";

export { distributedLocking };

const instance = instancesOf(import.meta.url);

export const two = instance(
  distributedLocking,
  { programs: ["r(x) w(y)", "r(y) w(x)"], sites: ["x", "y"] },
  { name: "2", expect: { states: 433, generated: 961, depth: 15 } },
);

export const threeSites = instance(
  distributedLocking,
  { programs: ["r(x) w(y)", "r(y) w(z)", "r(z) w(x)"], sites: ["x", "y", "z"] },
  { name: "three-sites", expect: { states: 10_139, generated: 32_428, depth: 22 } },
);
/** A coordinator crashes after the votes, and y stays locked forever. */
export const crashes = instance(
  distributedLocking,
  { programs: ["r(x) w(y)", "w(y)"], sites: ["x", "y"], crashes: true },
  {
    name: "crashes",
    deadlockAllowed: "a coordinator that has crashed does not come back",
    expect: { verdict: "violated", breaks: "released", states: 571, generated: 1_139, depth: 12 },
  },
);

export const larger = instance(
  distributedLocking,
  { programs: ["r(x) w(y)", "r(y) w(x)", "w(x) w(y)"], sites: ["x", "y"] },
  { name: "larger", expect: { states: 5_834, generated: 17_203, depth: 22 } },
);

/** A transaction holds two locks at one site. */
export const twoKeys = instance(
  distributedLocking,
  { programs: ["w(x) w(y) w(z)", "r(y) w(z)"], sites: ["xy", "z"] },
  { name: "two-keys", expect: { states: 573, generated: 1_305, depth: 16 } },
);

const { keys: Key } = two.spec.state.lock;
const [site1] = two.spec.state.txn.values.fields.at.keys.values;

export const releasesEarly = mutant(two, "a site releases its locks when it prepares", {
  actions: {
    prepare: {
      effect: (s, { t, site }) => {
        s.txn[t].at[site] = "prepared";
        const key = site === site1 ? "x" : "y";
        s.lock[key].shared.remove(t);
        if (s.lock[key].exclusive === t) s.lock[key].exclusive = null;
      },
    },
  },
  breaks: "readCommitted",
  after: 10,
  also: ["strictSerializable"],
});

export const locksNothing = mutant(two, "a transaction does not wait for locks", {
  actions: { operate: { guard: { lockable: () => true } } },
  breaks: "strictSerializable",
  after: 8,
  also: ["readCommitted"],
});

export const abortsPrepared = mutant(two, "a site aborts alone though it has prepared", {
  actions: {
    abortAlone: { when: true, guard: { silent: () => true, active: (s, { t, site }) => s.txn[t].at[site] === "prepared" } },
  },
  breaks: "atomic",
  after: 7,
  also: ["strictSerializable", "followsDecision"],
});

/** The sites agree with each other, so `atomic` holds. */
export const alwaysCommits = mutant(two, "a site commits whatever the coordinator has decided", {
  actions: {
    obey: {
      effect: (s, { t, site }) => {
        s.txn[t].at[site] = "committed";
        const key = site === site1 ? "x" : "y";
        s.lock[key].shared.remove(t);
        if (s.lock[key].exclusive === t) s.lock[key].exclusive = null;
      },
    },
  },
  breaks: "followsDecision",
  after: 2,
  also: ["readCommitted", "strictSerializable"],
});

export const slowSite = mutant(two, "a site need not hear the decision", {
  fairness: { prepare: { weak: ["t", "site"] }, decideCommit: { weak: ["t"] }, decideAbort: { weak: ["t"] } },
  breaks: "released",
  after: 4,
});

export const neverCommits = mutant(two, "no coordinator decides to commit", {
  actions: { decideCommit: { when: false } },
  breaks: "allCommit",
  also: ["halfReleased"],
});

export const allAtOnce = mutant(two, "all sites hear the decision at once", {
  actions: {
    obey: {
      effect: (s, { t }) => {
        const outcome = s.txn[t].decision === "commit" ? "committed" : "aborted";
        for (const site of two.spec.state.txn.values.fields.at.keys) s.txn[t].at[site] = outcome;
        for (const key of Key) {
          if (outcome === "aborted") s.store[key] = s.store[key].filter((writer) => writer !== t);
          s.lock[key].shared.remove(t);
          if (s.lock[key].exclusive === t) s.lock[key].exclusive = null;
        }
      },
    },
  },
  breaks: "halfReleased",
});

export const releasesOne = mutant(twoKeys, "a site releases only the first of a transaction's locks", {
  actions: {
    obey: {
      effect: (s, { t, site }) => {
        const held = twoKeys.spec.state.lock.keys.filter((key) => s.lock[key].exclusive === t);
        twoKeys.spec.actions.obey.effect(s, { t, site });
        const released = held.filter((key) => s.lock[key].exclusive === null);
        for (const key of released.slice(1)) s.lock[key].exclusive = t;
      },
    },
  },
  breaks: "released",
  after: 8,
});
