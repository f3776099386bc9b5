// One instance per isolation level, with transactions that could exhibit each anomaly. docs/explanation/tables/isolation-levels.md is
// generated from these.
import type { Anomaly } from "../../histories/anomalies.ts";
import { instancesOf, mutant } from "../../language/index.ts";
import { isolationLevels } from "./isolation-levels.ts";

export { isolationLevels };

const instance = instancesOf(import.meta.url);

export const readUncommitted = instance(
  isolationLevels,
  { level: "readUncommitted" },
  { name: "read-uncommitted", expect: { verdict: "violated", breaks: "noDirtyRead", states: 311, generated: 519, depth: 5 } },
);
export const readCommitted = instance(
  isolationLevels,
  { level: "readCommitted" },
  { name: "read-committed", expect: { verdict: "violated", breaks: "noStaleRead", states: 310, generated: 517, depth: 5 } },
);
export const repeatableRead = instance(
  isolationLevels,
  { level: "repeatableRead" },
  { name: "repeatable-read", expect: { verdict: "violated", breaks: "noStaleRead", states: 934, generated: 1_706, depth: 5 } },
);
/** Repeatable read protects the rows that are read by key, so it allows fewer anomalies if only `phantom` has scans. */
export const repeatableReadByKey = instance(
  isolationLevels,
  { level: "repeatableRead", scans: false },
  {
    name: "repeatable-read-by-key",
    expect: { verdict: "violated", breaks: "noStaleRead", states: 310, generated: 517, depth: 5 },
  },
);
export const parallelSnapshotIsolation = instance(
  isolationLevels,
  { level: "parallelSnapshotIsolation" },
  {
    name: "parallel-snapshot-isolation",
    expect: { verdict: "violated", breaks: "noStaleRead", states: 310, generated: 517, depth: 5 },
  },
);
export const snapshotIsolation = instance(
  isolationLevels,
  { level: "snapshotIsolation" },
  { name: "snapshot-isolation", expect: { verdict: "violated", breaks: "noStaleRead", states: 310, generated: 517, depth: 5 } },
);
export const serializable = instance(
  isolationLevels,
  { level: "serializable" },
  { name: "serializable", expect: { verdict: "violated", breaks: "noStaleRead", states: 310, generated: 517, depth: 5 } },
);
export const strictSerializable = instance(
  isolationLevels,
  { level: "strictSerializable" },
  { name: "strict-serializable", expect: { states: 1_012, generated: 2_565, depth: 11 } },
);
export const larger = instance(
  isolationLevels,
  { level: "strictSerializable", writers: 1 },
  { name: "strict-serializable-writer", expect: { states: 25_535, generated: 83_385, depth: 14 } },
);

/** Returns a strictly serializable instance that runs only the transactions for one anomaly. */
const only = (anomaly: Anomaly) =>
  instance(isolationLevels, { level: "strictSerializable", anomalies: [anomaly] }, { name: `strict-${anomaly}` });

/** A store that commits without checking its isolation level. */
const careless = { actions: { commit: { guard: { keepsLevel: () => true } } } };

export const dirtyWrite = mutant(only("dirtyWrite"), "transactions commit that have overwritten each other", {
  ...careless,
  breaks: "noDirtyWrite",
  after: 6,
});
export const dirtyRead = mutant(only("dirtyRead"), "a transaction aborts whose write was read by one that has committed", {
  actions: { abort: { guard: { keepsLevel: () => true } } },
  breaks: "noDirtyRead",
  after: 4,
});
export const lostUpdate = mutant(only("lostUpdate"), "a transaction commits that has read an overwritten version", {
  ...careless,
  breaks: "noLostUpdate",
  after: 6,
});
export const nonRepeatableRead = mutant(
  only("nonRepeatableRead"),
  "a transaction commits that has read two versions of a key",
  {
    ...careless,
    breaks: "noNonRepeatableRead",
    after: 5,
  },
);
export const readSkew = mutant(only("readSkew"), "a transaction commits that has read before and after another", {
  ...careless,
  breaks: "noReadSkew",
  after: 6,
});
export const phantom = mutant(only("phantom"), "a transaction commits whose scans have found different rows", {
  ...careless,
  breaks: "noPhantom",
  after: 5,
});
export const writeSkew = mutant(only("writeSkew"), "transactions commit that have overwritten what the other read", {
  ...careless,
  breaks: "noWriteSkew",
  after: 6,
});
export const readOnlyAnomaly = mutant(only("readOnlyAnomaly"), "a reader commits that has seen the second and not the first", {
  ...careless,
  breaks: "noReadOnlyAnomaly",
  after: 8,
});
export const longFork = mutant(only("longFork"), "readers commit that have seen two writers in opposite orders", {
  ...careless,
  breaks: "noLongFork",
  after: 10,
});
export const staleRead = mutant(only("staleRead"), "a transaction commits that has missed an earlier one", {
  ...careless,
  breaks: "noStaleRead",
  after: 4,
});

export const noCommit = mutant(only("staleRead"), "no transaction commits", {
  actions: { commit: { when: false } },
  breaks: "allCommit",
});
