// Instances of sloppy and strict quorums with concurrent operations, and their mutants.
import { instancesOf, mutant } from "../../language/index.ts";
import { hintedHandoff } from "./hinted-handoff.ts";

export { hintedHandoff };

const instance = instancesOf(import.meta.url);
const options = { deadlockAllowed: "the operations or versions have run out" };
const quorums = { levels: ["quorum"], replicasKeepHints: false } as const;

export const oneWrite = instance(
  hintedHandoff,
  { centres: [2], fallbacks: 1, sloppy: true, levels: ["quorum"], operations: 1, versions: 1 },
  { ...options, name: "one-write", expect: { states: 318, generated: 1_542, depth: 12 } },
);
export const strict = instance(
  hintedHandoff,
  { ...quorums, centres: [3], fallbacks: 0, sloppy: false, operations: 2, versions: 2 },
  { ...options, name: "strict", expect: { states: 9_403, generated: 33_860, depth: 19 } },
);
export const twoCentres = instance(
  hintedHandoff,
  {
    ...quorums,
    centres: [2, 1],
    fallbacks: 1,
    sloppy: true,
    levels: ["one", "quorum", "all", "local-quorum"],
    operations: 1,
    versions: 1,
  },
  { ...options, name: "two-centres", expect: { states: 4_378, generated: 22_123, depth: 13 } },
);
export const twoWrites = instance(
  hintedHandoff,
  { centres: [2], fallbacks: 1, sloppy: true, levels: ["quorum"], operations: 2, versions: 2 },
  { ...options, name: "two-writes", default: false, expect: { states: 60_720, generated: 479_709, depth: 19 } },
);
export const threeOperations = instance(
  hintedHandoff,
  { ...quorums, centres: [3], fallbacks: 0, sloppy: false, operations: 3, versions: 2 },
  { ...options, name: "three-operations", default: false, expect: { states: 1_061_072, generated: 5_517_032, depth: 26 } },
);

// Instances that check what clients are promised.

/** Strict quorums refine the linearizable register. */
export const refined = instance(
  hintedHandoff,
  { ...quorums, centres: [3], fallbacks: 0, sloppy: false, operations: 2, versions: 1, refines: true },
  { ...options, name: "refined", expect: { states: 4_619, generated: 15_587, depth: 19 } },
);
/** As in the implementation, replicas keep hints for each other. */
export const refinedHints = instance(
  hintedHandoff,
  { centres: [3], fallbacks: 0, sloppy: false, levels: ["quorum"], operations: 2, versions: 1, refines: true },
  { ...options, name: "refined-hints", default: false, expect: { states: 253_028, generated: 2_183_477, depth: 25 } },
);
/** Two writes overlap a read. */
export const competingWrites = instance(
  hintedHandoff,
  { ...quorums, centres: [2], fallbacks: 0, sloppy: false, operations: 3, versions: 2, refines: true },
  {
    ...options,
    name: "competing-writes",
    allow: { readLast: (_before, _after, { name, args }) => name !== "clientAsks" || args.writes === args.op < 3 },
    expect: { states: 9_549, generated: 31_561, depth: 26 },
  },
);
/** A read overlaps a sloppy write. */
export const sloppyReplies = instance(
  hintedHandoff,
  { ...quorums, centres: [2], fallbacks: 1, sloppy: true, operations: 2, versions: 1, refines: true },
  { ...options, name: "sloppy-replies", expect: { states: 3_856, generated: 16_333, depth: 17 } },
);
export const everyLevel = instance(
  hintedHandoff,
  {
    ...quorums,
    centres: [2, 1],
    fallbacks: 1,
    sloppy: true,
    levels: ["one", "quorum", "all", "local-quorum"],
    operations: 1,
    versions: 1,
    refines: true,
  },
  { ...options, name: "every-level", expect: { states: 4_985, generated: 24_091, depth: 13 } },
);

/** A replica that keeps a hint for another must not count twice. */
export const replicaHints = instance(
  hintedHandoff,
  { centres: [2], fallbacks: 1, sloppy: true, levels: ["quorum"], operations: 1, versions: 1, refines: true },
  { ...options, name: "replica-hints", expect: { states: 318, generated: 1_542, depth: 12 } },
);

/** A strict quorum keeps hints too, but must not count them. */
export const strictHints = instance(
  hintedHandoff,
  { ...quorums, centres: [1], fallbacks: 1, sloppy: false, operations: 2, versions: 2, refines: true },
  { ...options, name: "strict-hints", expect: { states: 566, generated: 1_409, depth: 14 } },
);

/** Two fallbacks can stand in for one write. */
export const twoFallbacks = instance(
  hintedHandoff,
  { ...quorums, centres: [3], fallbacks: 2, sloppy: true, levels: ["all"], operations: 1, versions: 1, refines: true },
  { ...options, name: "two-fallbacks", expect: { states: 7_626, generated: 60_042, depth: 16 } },
);

const always = () => true;

export const dropsEarly = mutant(oneWrite, "a hint is dropped before its replica has the copy", {
  actions: { nodeDropsHint: { guard: { handedOff: always } } },
  breaks: "confirmedIsKept",
  after: 5,
});

export const oldOverNew = mutant(strict, "a replica keeps the copy that came last", {
  actions: { replicaStores: { guard: { newer: always } } },
  breaks: "copiesBecomeNewer",
  after: 10,
  also: ["confirmedIsKept"],
});

export const writesBlindly = mutant(strict, "a write picks its version without asking", {
  actions: { coordinatorWrites: { guard: { newerThanQuorum: always } } },
  breaks: "realTimeOrder",
  after: 9,
});

export const noStandIn = mutant(oneWrite, "a stand-in does not count", {
  actions: { coordinatorCounts: { guard: { mayStandIn: (_, { r, n }) => n === r } } },
  breaks: "completedByStandIns",
});

export const neverReplies = mutant(oneWrite, "no level is ever met", {
  actions: { coordinatorReplies: { guard: { quorum: () => false } } },
  breaks: "allComplete",
  also: ["completedByStandIns"],
});

export const readsAnyCopy = mutant(refined, "a read returns any copy", {
  actions: { coordinatorSelects: { guard: { newestOfQuorum: always } } },
  breaks: "linearizableRegister",
  after: 14,
  also: ["realTimeOrder"],
});

export const standsInTwice = mutant(sloppyReplies, "one fallback stands in for two replicas", {
  actions: { coordinatorCounts: { guard: { distinct: always } } },
  breaks: "repliesAreDurable",
  after: 7,
});

export const halfIsQuorum = mutant(sloppyReplies, "half of the replicas are a quorum", {
  actions: { coordinatorReplies: { guard: { quorum: (s, { op }) => s.operation[op].answered.size >= 1 } } },
  breaks: "repliesAreDurable",
  after: 5,
});

export const reusesVersion = mutant(sloppyReplies, "two writes take the same version", {
  actions: { coordinatorWrites: { guard: { unused: (_, { version }) => version > 0 } } },
  breaks: "readsReturnWrites",
  after: 9,
});

export const remembersOneStandIn = mutant(twoFallbacks, "a coordinator remembers only its last stand-in", {
  actions: {
    coordinatorCounts: {
      effect: (s, { op, r, n }) => {
        if (n !== r) s.operation[op].standIns.clear();
        twoFallbacks.spec.actions.coordinatorCounts.effect(s, { op, r, n });
      },
    },
  },
  breaks: "repliesAreDurable",
  after: 9,
});
