// Instances of snapshot isolation, including the anomalies that it allows, and its mutants.
import { instancesOf, mutant } from "../../language/index.ts";
import { snapshotIsolationStore } from "./snapshot-isolation.ts";

export { snapshotIsolationStore };

const instance = instancesOf(import.meta.url);

/** Both transactions update the same key. */
export const update = instance(
  snapshotIsolationStore,
  { programs: ["r(x) w(x)", "r(x) w(x)"], nodes: 1, level: "snapshot" },
  { name: "update", expect: { states: 61, generated: 93, depth: 9 } },
);

/** Each transaction reads both keys and writes one. In a serial execution, the second would see the first one's write. */
const SKEW = ["r(x) r(y) w(x)", "r(x) r(y) w(y)"];

export const writeSkew = instance(
  snapshotIsolationStore,
  { programs: SKEW, nodes: 1, level: "snapshot", promised: "serializable" },
  { name: "write-skew", expect: { verdict: "violated", breaks: "serializable", states: 91, generated: 149, depth: 9 } },
);

/** Only the third transaction, which is read-only, makes the history non-serializable. */
const READER = ["r(x) r(y) w(x)", "r(y) w(y)", "r(x) r(y)"];

export const readOnlyAnomaly = instance(
  snapshotIsolationStore,
  { programs: READER, nodes: 1, level: "snapshot", promised: "serializable" },
  {
    name: "read-only-anomaly",
    expect: { verdict: "violated", breaks: "serializable", states: 1_279, generated: 2_655, depth: 13 },
  },
);

export const noWriteSkew = instance(
  snapshotIsolationStore,
  { programs: SKEW, nodes: 1, level: "serializable" },
  { name: "serializable", expect: { states: 97, generated: 157, depth: 11 } },
);

export const noReadOnlyAnomaly = instance(
  snapshotIsolationStore,
  { programs: READER, nodes: 1, level: "serializable" },
  { name: "serializable-reader", expect: { states: 1_202, generated: 2_499, depth: 15 } },
);

/** A reader reads x from one node and y from another, while both nodes lag behind the commits. */
export const replicas = instance(
  snapshotIsolationStore,
  { programs: ["w(x) w(y)", "r(x) r(y)"], nodes: 2, level: "snapshot" },
  { name: "replicas", expect: { states: 124, generated: 236, depth: 11 } },
);

export const validatedReplicas = instance(
  snapshotIsolationStore,
  { programs: ["r(x) w(y)", "r(y) w(x)", "r(x) r(y)"], nodes: 2, level: "serializable" },
  { name: "replicas-serializable", expect: { states: 2_307, generated: 6_160, depth: 17 } },
);

/** A snapshot can hold two versions of one key. */
export const twoVersions = instance(
  snapshotIsolationStore,
  { programs: ["w(x)", "w(x)", "r(x)"], nodes: 1, level: "snapshot" },
  { name: "two-versions", expect: { states: 537, generated: 971, depth: 11 } },
);

const { keys: Txn } = update.spec.state.txn;
const reader = noReadOnlyAnomaly.spec.state.txn.keys.values[2];

export const lostUpdate = mutant(update, "the first committer does not win", {
  actions: { commit: { guard: { firstCommitterWins: () => true } } },
  breaks: "noLostUpdate",
  after: 6,
  also: ["snapshotIsolation"],
});

export const readsUncommitted = mutant(update, "a read finds what another transaction is about to write", {
  actions: {
    read: {
      effect: (s, { t }) => {
        const other = Txn.values.find((each) => each !== t && s.txn[each].state === "running");
        s.history.reads[t].add(["x", other ?? null, "read"]);
        s.txn[t].done++;
      },
    },
  },
  breaks: "readCommitted",
  after: 5,
  also: ["snapshotIsolation", "noLostUpdate", "oneSnapshot"],
});

/** The reader sees x from before the other transaction and y from after it. */
export const readsLatest = mutant(replicas, "a read finds the latest version, not that of the snapshot", {
  actions: {
    read: {
      effect: (s, { t }) => {
        const key = s.txn[t].done === 0 ? "x" : "y";
        s.history.reads[t].add([key, s.commits[0] ?? null, "read"]);
        s.txn[t].done++;
      },
    },
  },
  breaks: "snapshotIsolation",
  after: 6,
  also: ["oneSnapshot"],
});

export const answersEarly = mutant(replicas, "a node answers before its safe time", {
  actions: { read: { guard: { safe: () => true } } },
  breaks: "oneSnapshot",
  after: 4,
  also: ["snapshotIsolation"],
});

/** The commit has the smaller timestamp, and becomes visible between two reads: x is old, and y is new. */
export const nonMonotonic = mutant(replicas, "a reader does not wait for a commit in flight", {
  actions: { read: { guard: { safe: (s, { t, n }) => s.txn[t].done === 0 || s.txn[t].snapshot <= s.node[n].safeTime } } },
  breaks: "snapshotIsolation",
  after: 7,
  also: ["oneSnapshot"],
});

export const readsNotValidated = mutant(noWriteSkew, "what a transaction read is not validated", {
  actions: { commit: { guard: { readsAreCurrent: () => true } } },
  breaks: "serializable",
  after: 8,
  also: ["strictSerializable"],
});

/** The reader is serialized first, even though it began last. */
export const oldSnapshot = mutant(noReadOnlyAnomaly, "transactions that write nothing read an old snapshot", {
  actions: {
    begin: {
      effect: (s, { t }) => {
        s.txn[t].state = "running";
        s.txn[t].snapshot = t === reader ? 0 : s.commits.length;
        s.history.after[t].assign(s.history.committed);
      },
    },
    commit: {
      guard: {
        allRead: (s, { t }) => s.txn[t].state === "running" && (t !== reader || s.txn[t].done === 2),
        readsAreCurrent: (s, { t }) => t === reader || s.commits.length === s.txn[t].snapshot,
      },
    },
  },
  breaks: "strictSerializable",
  after: 6,
});

export const oneCommits = mutant(update, "only the first transaction may commit", {
  actions: { commit: { guard: { firstCommitterWins: (s) => s.commits.length === 0 } } },
  breaks: "allCommit",
});

export const neverApplied = mutant(replicas, "commits are not applied", {
  actions: { apply: { when: false } },
  breaks: "apart",
});

export const readsOldest = mutant(twoVersions, "a read finds the oldest version in its snapshot", {
  actions: {
    read: {
      effect: (s, args) => {
        // A read takes the last version, so it is shown the snapshot's commits in reverse.
        const commits = [...s.commits];
        const { snapshot } = s.txn[args.t];
        s.commits = [...commits.slice(0, snapshot).reverse(), ...commits.slice(snapshot)];
        twoVersions.spec.actions.read.effect(s, args);
        s.commits = commits;
      },
    },
  },
  breaks: "oneSnapshot",
  after: 8,
});
