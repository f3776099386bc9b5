// Instances for every pair of write and read levels. docs/explanation/tables/consistency-levels.md lists what each pair guarantees.
import { type Expectation, instancesOf, mutant } from "../../language/index.ts";
import { consistencyLevels, type Level } from "./consistency-levels.ts";
import { openConsistencyLevels } from "./consistency-levels-open.ts";

export { consistencyLevels };

const instance = instancesOf(import.meta.url);

const short = { ONE: "one", LOCAL_QUORUM: "local", QUORUM: "quorum", ALL: "all" } as const;
/** The guarantee that is violated first, if any. */
type Broken = "readYourWrites" | "monotonicReads" | "linearizable";

const expected = (counts: Expectation<never>, breaks?: Broken) => ({
  ...(breaks === undefined ? {} : ({ verdict: "violated", breaks } as const)),
  ...counts,
});
/** Returns an instance named after its write level and then its read level. */
const pair = (write: Level, read: Level, counts: Expectation<never>, breaks?: Broken) =>
  instance(consistencyLevels, { write, read }, { name: `${short[write]}-${short[read]}`, expect: expected(counts, breaks) });
const repaired = (write: Level, read: Level, counts: Expectation<never>, breaks?: Broken) =>
  instance(
    consistencyLevels,
    { write, read, repair: true },
    { name: `${short[write]}-${short[read]}-repair`, expect: expected(counts, breaks) },
  );

export const oneOne = pair("ONE", "ONE", { states: 218, generated: 625, depth: 5 }, "readYourWrites");
export const oneLocal = pair("ONE", "LOCAL_QUORUM", { states: 191, generated: 430, depth: 5 }, "readYourWrites");
export const oneQuorum = pair("ONE", "QUORUM", { states: 218, generated: 1_129, depth: 5 }, "readYourWrites");
export const oneAll = pair("ONE", "ALL", { states: 2_907, generated: 11_121, depth: 12 });
export const localOne = pair("LOCAL_QUORUM", "ONE", { states: 158, generated: 487, depth: 5 }, "monotonicReads");
export const localLocal = pair("LOCAL_QUORUM", "LOCAL_QUORUM", { states: 140, generated: 331, depth: 5 }, "monotonicReads");
export const localQuorum = pair("LOCAL_QUORUM", "QUORUM", { states: 158, generated: 883, depth: 5 }, "monotonicReads");
export const localAll = pair("LOCAL_QUORUM", "ALL", { states: 1_791, generated: 5_901, depth: 12 });
export const quorumOne = pair("QUORUM", "ONE", { states: 155, generated: 484, depth: 5 }, "monotonicReads");
export const quorumLocal = pair("QUORUM", "LOCAL_QUORUM", { states: 137, generated: 328, depth: 5 }, "monotonicReads");
export const quorumQuorum = pair("QUORUM", "QUORUM", { states: 155, generated: 880, depth: 5 }, "monotonicReads");
export const quorumAll = pair("QUORUM", "ALL", { states: 1_431, generated: 4_245, depth: 12 });
export const allOne = pair("ALL", "ONE", { states: 155, generated: 484, depth: 5 }, "monotonicReads");
export const allLocal = pair("ALL", "LOCAL_QUORUM", { states: 137, generated: 328, depth: 5 }, "monotonicReads");
export const allQuorum = pair("ALL", "QUORUM", { states: 155, generated: 880, depth: 5 }, "monotonicReads");
export const allAll = pair("ALL", "ALL", { states: 675, generated: 2_193, depth: 12 });

// With read repair. It is omitted for ONE, which has nothing to repair, and for ALL, where no later read would benefit.

export const oneLocalRepair = repaired("ONE", "LOCAL_QUORUM", { states: 187, generated: 427, depth: 5 }, "readYourWrites");
export const oneQuorumRepair = repaired("ONE", "QUORUM", { states: 273, generated: 1_273, depth: 5 }, "readYourWrites");
export const localLocalRepair = repaired(
  "LOCAL_QUORUM",
  "LOCAL_QUORUM",
  { states: 303, generated: 893, depth: 6 },
  "linearizable",
);
export const localQuorumRepair = repaired(
  "LOCAL_QUORUM",
  "QUORUM",
  { states: 456, generated: 2_793, depth: 6 },
  "readYourWrites",
);
export const quorumLocalRepair = repaired(
  "QUORUM",
  "LOCAL_QUORUM",
  { states: 679, generated: 2_278, depth: 8 },
  "linearizable",
);
export const quorumQuorumRepair = repaired("QUORUM", "QUORUM", { states: 1_267, generated: 14_636, depth: 11 });
/** During the write, the writer's neighbor reads the new value, and then the other data center reads the old one. */
export const allLocalRepair = instance(
  consistencyLevels,
  { write: "ALL", read: "LOCAL_QUORUM", repair: true, neighbor: true },
  { name: "all-local-repair", expect: expected({ states: 268, generated: 664, depth: 5 }, "linearizable") },
);
export const allQuorumRepair = repaired("ALL", "QUORUM", { states: 511, generated: 4_940, depth: 12 });

export const eightReplicas = instance(
  consistencyLevels,
  { write: "QUORUM", read: "QUORUM", repair: true, replicas: 4 },
  { name: "eight-replicas", expect: expected({ states: 5_259, generated: 200_094, depth: 13 }) },
);

const { keys: Replica } = allAll.spec.state.replica;
const [write] = allAll.spec.state.operation.keys.values;

/** ALL and LOCAL_QUORUM fail only through reads that overlap the write. */
export const noOverlap = instance(
  consistencyLevels,
  { write: "ALL", read: "LOCAL_QUORUM", repair: true, neighbor: true },
  {
    name: "all-local-no-overlap",
    allow: {
      noReadDuringWrite: (before, _after, { name }) => name !== "clientReads" || before.operation[write].phase !== "storing",
    },
    expect: expected({ states: 666, generated: 3_523, depth: 13 }),
  },
);

// Any number of clients read at will, and write twice in all.

const openQuorums = { write: "QUORUM", read: "QUORUM", repair: true, writes: 2 } as const;

export const open = instance(openConsistencyLevels, openQuorums, {
  name: "open",
  expect: expected({ states: 5_268, generated: 29_042, depth: 16 }),
});
/** A write gets a lower timestamp than one that was acknowledged before it began, and is lost. */
export const skewedClocks = instance(
  openConsistencyLevels,
  { ...openQuorums, timestamps: "skewed" },
  { name: "skewed-clocks", expect: expected({ states: 3_503, generated: 13_405, depth: 10 }, "readYourWrites") },
);
/** A write that first asks a quorum for the highest timestamp does not depend on clocks. */
export const queriedTimestamps = instance(
  openConsistencyLevels,
  { ...openQuorums, timestamps: "queried" },
  { name: "queried-timestamps", expect: expected({ states: 5_370, generated: 29_519, depth: 16 }) },
);

export const tooEarly = mutant(quorumQuorumRepair, "a write at QUORUM is acknowledged after one replica", {
  actions: { clientIsAcknowledged: { guard: { enough: (s) => Replica.some((r) => s.replica[r].value === "new") } } },
  breaks: "readYourWrites",
  after: 4,
  also: ["linearizable"],
});

export const halfIsQuorum = mutant(open, "a read at QUORUM returns once half of the replicas have its value", {
  actions: { clientReads: { guard: { enough: (s, { version }) => s.holding.east[version] + s.holding.west[version] >= 3 } } },
  breaks: "monotonicReads",
  after: 6,
  also: ["linearizable"],
});

export const forgets = mutant(allAll, "a replica goes back to an old copy", {
  actions: {
    replicaStores: {
      guard: (s) => s.operation[write].phase !== "waiting",
      effect: (s, { r }) => {
        s.replica[r].value = s.replica[r].value === "old" ? "new" : "old";
      },
    },
  },
  breaks: "monotonicReads",
  after: 5,
  also: ["readYourWrites", "linearizable"],
});

export const localOnly = mutant(noOverlap, "a write at ALL waits for its own data centre alone", {
  actions: {
    clientIsAcknowledged: {
      guard: { enough: (s) => Replica.values.slice(0, 3).every((r) => s.replica[r].value === "new") },
    },
  },
  breaks: "linearizable",
  after: 6,
});

export const staysLocal = mutant(noOverlap, "a write is sent to its own data centre alone", {
  actions: {
    replicaStores: {
      guard: (s, { r }) =>
        s.operation[write].phase !== "waiting" && s.replica[r].value === "old" && Replica.values.slice(0, 3).includes(r),
    },
  },
  breaks: "seen",
  also: ["deadlock"],
});
