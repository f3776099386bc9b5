// Instances with a copy that starts too early, with one that races with writes, and with neither.
import { instancesOf, mutant } from "../language/index.ts";
import { schemaMigration } from "./schema-migration.ts";

export { schemaMigration };

const instance = instancesOf(import.meta.url);

export const earlyCopy = instance(
  schemaMigration,
  { servers: 2, values: 2, awaitsRollout: false, atomicCopy: true },
  { name: "early-copy", expect: { verdict: "violated", breaks: "readsLastWrite", states: 49, generated: 239, depth: 8 } },
);
export const scriptedCopy = instance(
  schemaMigration,
  { servers: 2, values: 2, awaitsRollout: true, atomicCopy: false },
  { name: "scripted-copy", expect: { verdict: "violated", breaks: "readsLastWrite", states: 57, generated: 247, depth: 10 } },
);
export const fixed = instance(
  schemaMigration,
  { servers: 2, values: 2, awaitsRollout: true, atomicCopy: true },
  { name: "fixed", proof: {}, expect: { states: 54, generated: 275, depth: 14 } },
);
export const larger = instance(
  schemaMigration,
  { servers: 6, values: 4, awaitsRollout: true, atomicCopy: true },
  { name: "fixed-larger", expect: { states: 2564, generated: 69_117, depth: 26 } },
);
export const notNull = instance(
  schemaMigration,
  { servers: 2, values: 2, awaitsRollout: true, atomicCopy: true, notNull: true },
  { name: "not-null", expect: { states: 62, generated: 323, depth: 15 } },
);

export const stopsWritingEarly = mutant(fixed, "writes to the old column stop while it is still read", {
  actions: { deployNewOnly: { guard: () => true } },
  breaks: "readsLastWrite",
  after: 9,
});
export const dropsEarly = mutant(fixed, "the old column is dropped while it is still written", {
  actions: { dropOld: { guard: () => true } },
  breaks: "noMissingColumn",
  after: 10,
});
export const neverUpgrades = mutant(fixed, "no server is upgraded", {
  actions: { upgrade: { when: false } },
  breaks: "migrated",
});
export const skipsCopy = mutant(fixed, "the new column is read before the old one is copied", {
  actions: { copy: { effect: () => {} } },
  breaks: "readsLastWrite",
  after: 7,
});
export const keepsNotNull = mutant(notNull, "the old column stays NOT NULL", {
  actions: { dropNotNull: { effect: () => {} } },
  breaks: "insertsSucceed",
  after: 11,
});
