// Instances of parallel snapshot isolation, including the long fork, and its mutants.
import { instancesOf, mutant } from "../../language/index.ts";
import { parallelSnapshotStore } from "./parallel-snapshot-isolation.ts";

export { parallelSnapshotStore };

const instance = instancesOf(import.meta.url);

/** Both sites change x. */
export const update = instance(
  parallelSnapshotStore,
  { programs: ["r(x) w(x)", "r(x) w(x)"], at: [1, 2] },
  { name: "update", outOfReach: ["apart"], expect: { states: 29, generated: 39, depth: 7 } },
);

/** t2 causally depends on t1, and t3 reads at the other site. */
export const causal = instance(
  parallelSnapshotStore,
  { programs: ["w(x)", "r(x) w(y)", "r(x) r(y)"], at: [1, 1, 2] },
  { name: "causal", expect: { states: 591, generated: 899, depth: 10 } },
);
/** The third site can receive t2 before t1, on which t2 depends. */
export const threeSites = instance(
  parallelSnapshotStore,
  { programs: ["w(x)", "r(x) w(y)", "r(x) r(y)"], at: [1, 2, 3] },
  { name: "three-sites", expect: { states: 2_822, generated: 5_548, depth: 13 } },
);

const FORK = ["w(x)", "w(y)", "r(x) r(y)", "r(x) r(y)"];

/** Each reader sees the write from its own site, but not yet the write from the other site. */
export const longFork = instance(
  parallelSnapshotStore,
  { programs: FORK, at: [1, 2, 1, 2], promised: "snapshotIsolation" },
  {
    name: "long-fork",
    expect: { verdict: "violated", breaks: "snapshotIsolation", states: 3_577, generated: 6_309, depth: 9 },
  },
);

/** With a single site, the protocol provides snapshot isolation. */
export const oneSite = instance(
  parallelSnapshotStore,
  { programs: ["r(x) w(x)", "r(x) w(x) w(y)", "r(x) r(y)"], at: [1, 1, 1], promised: "snapshotIsolation" },
  { name: "one-site", expect: { states: 190, generated: 280, depth: 7 } },
);

export const larger = instance(
  parallelSnapshotStore,
  { programs: ["w(x)", "r(x) w(y)", "r(x) r(y)", "r(y) w(x)"], at: [1, 1, 2, 2] },
  { name: "larger", expect: { states: 10_125, generated: 16_939, depth: 13 } },
);

const { keys: Site } = causal.spec.state.applied;
const [site1] = Site;

export const localConflicts = mutant(update, "only conflicts at its own site keep a transaction from committing", {
  actions: { commit: { guard: { noConflict: () => true } } },
  breaks: "noLostUpdate",
  after: 4,
  also: ["parallelSnapshotIsolation"],
});

export const outOfOrder = mutant(causal, "a site applies a transaction before what it has seen", {
  actions: { apply: { guard: { causal: () => true } } },
  breaks: "parallelSnapshotIsolation",
  after: 7,
});

export const blindWrites = mutant(oneSite, "a transaction may overwrite what it has not seen", {
  actions: { commit: { guard: { noConflict: () => true } } },
  breaks: "snapshotIsolation",
  after: 4,
  also: ["parallelSnapshotIsolation", "noLostUpdate"],
});

export const neverSent = mutant(causal, "commits are not sent to other sites", {
  actions: { apply: { when: false } },
  breaks: "allApplied",
  also: ["apart"],
});

export const sameOrder = mutant(causal, "a transaction commits when all sites have applied those before it", {
  actions: {
    commit: { guard: { noConflict: (s) => Site.every((site) => s.applied[site].length === s.applied[site1].length) } },
  },
  breaks: "apart",
});
