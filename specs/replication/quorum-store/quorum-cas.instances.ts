// Instances that mix reads, writes and compare-and-set, and their mutants.
import { type InstanceOptions, ids, instancesOf, mutant } from "../../language/index.ts";
import { findVersion } from "../version-lists.ts";
import { hasAccepted, quorumCas } from "./quorum-cas.ts";

export { quorumCas };

const instance = instancesOf(import.meta.url);
const options = { symmetry: true, deadlockAllowed: "the operations or versions have run out" };
const majorities = { replicas: 3, read: 2, write: 2, readsClaim: false, values: 0 };

export const putGetGet = instance(
  quorumCas,
  { ...majorities, operations: ["put", "get", "get"], versions: 1 },
  { ...options, name: "put-get-get", expect: { states: 1_630, generated: 10_728, depth: 17 } },
);
export const putCas = instance(
  quorumCas,
  { ...majorities, operations: ["put", "cas"], versions: 2 },
  { ...options, name: "put-cas", expect: { states: 3_353, generated: 13_975, depth: 18 } },
);
export const noWriteBack = instance(
  quorumCas,
  { ...majorities, writeBack: false, operations: ["put", "put", "get"], versions: 2 },
  { ...options, name: "no-write-back", expect: { states: 6_793, generated: 41_862, depth: 21 } },
);
export const casCas = instance(
  quorumCas,
  { ...majorities, operations: ["cas", "cas"], versions: 2, values: 1 },
  { ...options, name: "cas-cas", expect: { states: 39_104, generated: 149_701, depth: 19 } },
);
export const readClaims = instance(
  quorumCas,
  { ...majorities, readsClaim: true, operations: ["put", "get"], versions: 2 },
  { ...options, name: "read-claims", default: false, expect: { states: 180_505, generated: 1_229_450, depth: 23 } },
);
export const readOne = instance(
  quorumCas,
  { ...majorities, read: 1, write: 3, operations: ["cas", "get", "get"], versions: 1 },
  { ...options, name: "read-one", expect: { states: 1_269, generated: 8_911, depth: 18 } },
);
export const casPutGet = instance(
  quorumCas,
  { ...majorities, operations: ["cas", "put", "get"], versions: 2 },
  { ...options, name: "cas-put-get", default: false, expect: { states: 83_146, generated: 539_889, depth: 22 } },
);

/** With four replicas and W = 2, a claim needs three promises. */
export const four = instance(
  quorumCas,
  { ...majorities, replicas: 4, read: 3, operations: ["put", "cas"], versions: 2 },
  { ...options, name: "four", expect: { states: 12_313, generated: 64_910, depth: 22 } },
);

// Instances that refine the linearizable register.

const observed = { ...majorities, values: 1, refines: true };

type Allow = Extract<InstanceOptions<ReturnType<typeof quorumCas>>["allow"], (...args: never) => unknown>;

/** Each write has a value of its own, and each compare-and-set expects the initial one. */
const distinctValues: Allow = (_before, _after, { name, args }) => {
  if (name === "clientSwaps") return args.expected === 0 && args.value === args.op;
  return name !== "clientPuts" || args.value === args.op;
};

/** Every combination of values, on one replica. */
export const refined = instance(
  quorumCas,
  { ...observed, replicas: 1, read: 1, write: 1, operations: ["put", "cas"], versions: 2 },
  { ...options, name: "refined", expect: { states: 934, generated: 2_243, depth: 11 } },
);
/** Two reads overlap a write. */
export const reads = instance(
  quorumCas,
  { ...observed, operations: ["put", "get", "get"], versions: 1 },
  { ...options, name: "reads", allow: { distinctValues }, expect: { states: 2_144, generated: 12_619, depth: 17 } },
);
/** Without write-back, the second of those reads can return the older value. */
export const readGoesBack = instance(
  quorumCas,
  { ...observed, writeBack: false, operations: ["put", "get", "get"], versions: 1 },
  {
    ...options,
    name: "read-goes-back",
    allow: { distinctValues },
    expect: { verdict: "violated", breaks: "linearizableRegister", states: 1_157, generated: 5_434, depth: 13 },
  },
);
/** Two compare-and-sets compete, and at most one may succeed. */
export const swaps = instance(
  quorumCas,
  { ...observed, operations: ["cas", "cas"], versions: 2, values: 2 },
  { ...options, name: "swaps", allow: { distinctValues }, expect: { states: 3_286, generated: 11_733, depth: 19 } },
);
/** A compare-and-set may pass over a write, and a read shows which of them came last. */
export const overtaking = instance(
  quorumCas,
  { ...observed, operations: ["put", "cas", "get"], versions: 2, values: 2 },
  {
    ...options,
    name: "overtaking",
    default: false,
    allow: { distinctValues },
    expect: { states: 85_254, generated: 537_977, depth: 22 },
  },
);
/** A read may claim a version, and start over. */
export const claimingRead = instance(
  quorumCas,
  { ...observed, replicas: 2, read: 1, readsClaim: true, operations: ["put", "get"], versions: 2 },
  {
    ...options,
    name: "claiming-read",
    allow: { distinctValues },
    expect: { states: 2_922, generated: 13_436, depth: 17 },
  },
);
/** The modes that the implementation runs: reads may claim a version, and quorums are majorities, or one and all. */
export const refinedMajorities = instance(
  quorumCas,
  { ...observed, readsClaim: true, operations: ["put", "get"], versions: 2 },
  {
    ...options,
    name: "refined-majorities",
    default: false,
    allow: { distinctValues },
    expect: { states: 187_166, generated: 1_254_782, depth: 23 },
  },
);
export const refinedReadOne = instance(
  quorumCas,
  { ...observed, read: 1, write: 3, readsClaim: true, operations: ["put", "get"], versions: 2 },
  {
    ...options,
    name: "refined-read-one",
    allow: { distinctValues },
    expect: { states: 21_947, generated: 134_072, depth: 23 },
  },
);

/** A write waits for one replica, so a compare-and-set must ask all three. */
const writeOne = { ...observed, read: 3, write: 1, operations: ["put", "cas"], versions: 2, values: 2 } as const;
export const refinedWriteOne = instance(quorumCas, writeOne, {
  ...options,
  name: "refined-write-one",
  allow: { distinctValues },
  expect: { states: 1_539, generated: 6_338, depth: 19 },
});
/** A compare-and-set that asks only a majority can pass over that write, although it was acknowledged. */
export const smallWrite = instance(
  quorumCas,
  { ...writeOne, claim: 2 },
  {
    ...options,
    name: "small-write",
    allow: { distinctValues, afterTheWrite: (before, _after, { name }) => name !== "clientSwaps" || before.history.latest > 0 },
    expect: { verdict: "violated", breaks: "swapsAreAtomic", states: 61, generated: 296, depth: 12 },
  },
);

/** Any two operations on one replica, with a version to spare for a second claim. */
export const spareVersion = instance(
  quorumCas,
  { ...observed, replicas: 1, read: 1, write: 1, operations: 2, versions: 3 },
  {
    ...options,
    name: "spare-version",
    allow: { firstSetsOne: (_before, _after, { args }) => !("value" in args) || args.value === args.op % 2 },
    expect: { states: 10_441, generated: 25_184, depth: 15 },
  },
);

// Instances that number their operations as a long run does.

/** Two reads and a write, which begin in any order. */
export const anyOrder = instance(
  quorumCas,
  { ...observed, operations: ["put", "get", "get"], versions: 1, anyOrder: true },
  { ...options, name: "any-order", allow: { distinctValues }, expect: { states: 3_218, generated: 17_525, depth: 17 } },
);
/** Two writes and two reads. The second of each may begin at any time, and then abandons the first. */
export const reusedNumbers = instance(
  quorumCas,
  { ...majorities, operations: ["put", "get"], versions: 2, anyOrder: true, reuses: 1 },
  { ...options, name: "reused-numbers", expect: { states: 7_354, generated: 43_663, depth: 23 } },
);
/** Two operations of any kind have the same number, and the second cannot use a claim of the first. */
export const reusedClaims = instance(
  quorumCas,
  { ...majorities, replicas: 2, read: 1, readsClaim: true, operations: 1, versions: 2, reuses: 1 },
  { ...options, name: "reused-claims", expect: { states: 2_111, generated: 7_053, depth: 16 } },
);

// Instances with lineages, in which a compare-and-set that was outbid claims again to learn whether it won.

const withLineage = { ...observed, lineage: true, readsClaim: true, values: 2 };

/** Gives each version to one operation. `owners[0]` may use version 1, and so on. */
const versionsBelongTo =
  (...owners: number[]): Allow =>
  (_before, _after, { name, args }) =>
    (name !== "replicaPromises" && name !== "coordinatorWrites") || owners[args.version - 1] === args.op;

/** Every operation begins before the first replica acts. */
const allOverlap =
  (count: number): Allow =>
  (before, _after, { name }) =>
    name.startsWith("client") || before.operation[count].phase !== "idle";

/** Only one replica restarts, after two claims have sent their outcomes. */
const oneLateRestart: Allow = (before, _after, { name }) =>
  name !== "replicaRestarts" || (before.links.length === 2 && Object.values(before.known).every(({ since }) => since === 0));

/** Each version is sent before the work on the next begins, and the third is a write. Copies may still arrive at any time. */
const versionsInTurn: Allow = (before, _after, { name, args }) => {
  if (name === "replicaPromises") return before.copies.length === args.version - 1;
  return name !== "replicaAnswers" || before.copies.length === 2;
};

/** No third replica answers, because a coordinator goes on after two. */
const twoAnswers: Allow = (before, _after, { name, args }) => {
  if (name === "replicaAnswers") return before.operation[args.op].answered.size < 2;
  if (name !== "replicaPromises") return true;
  return Object.values(before.replica).filter(({ promises }) => findVersion(promises, args.version)).length < 2;
};

/** An operation that gives up has written nothing, which the smaller instances cover. */
const nobodyGivesUp: Allow = (_before, _after, { name }) => name !== "coordinatorGivesUp";

/** Two compare-and-sets compete on one replica, with a version to spare. */
export const lineageAlone = instance(
  quorumCas,
  { ...withLineage, replicas: 1, read: 1, write: 1, operations: ["cas", "cas"], versions: 3 },
  { ...options, name: "lineage-alone", allow: { distinctValues }, expect: { states: 1_270, generated: 3_128, depth: 14 } },
);
/** A write replaces the value of a compare-and-set, which then claims again. */
export const lineageAfterWrite = instance(
  quorumCas,
  { ...withLineage, replicas: 1, read: 1, write: 1, operations: ["cas", "put"], versions: 3 },
  { ...options, name: "lineage-after-write", allow: { distinctValues }, expect: { states: 837, generated: 1_898, depth: 14 } },
);
/** The same, and the replica may restart. */
export const lineageForgotten = instance(
  quorumCas,
  { ...withLineage, replicas: 1, read: 1, write: 1, restarts: true, operations: ["cas", "put"], versions: 3 },
  { ...options, name: "lineage-forgotten", allow: { distinctValues }, expect: { states: 2_985, generated: 9_248, depth: 17 } },
);
/** A rival claims twice between the two claims of a compare-and-set, so what a restart forgot must be passed on. */
export const lineagePassedOn = instance(
  quorumCas,
  { ...withLineage, replicas: 1, read: 1, write: 1, restarts: true, operations: ["cas", "cas"], versions: 4 },
  {
    ...options,
    name: "lineage-passed-on",
    allow: { distinctValues, nobodyGivesUp, allOverlap: allOverlap(2), rivalClaimsTwice: versionsBelongTo(1, 2, 2, 1) },
    expect: { states: 3_081, generated: 10_435, depth: 19 },
  },
);
/** Two compare-and-sets compete on three replicas that may restart, and the first claims twice. */
export const lineageMajorities = instance(
  quorumCas,
  { ...withLineage, restarts: true, operations: ["cas", "cas"], versions: 3 },
  {
    ...options,
    name: "lineage-majorities",
    allow: {
      distinctValues,
      nobodyGivesUp,
      twoAnswers,
      oneLateRestart,
      allOverlap: allOverlap(2),
      firstClaimsTwice: versionsBelongTo(1, 2, 1),
    },
    expect: { states: 27_285, generated: 192_248, depth: 22 },
  },
);
/** The same with reads from one replica and writes to all. */
export const lineageReadOne = instance(
  quorumCas,
  { ...withLineage, read: 1, write: 3, restarts: true, operations: ["cas", "cas"], versions: 3 },
  {
    ...options,
    name: "lineage-read-one",
    allow: {
      distinctValues,
      nobodyGivesUp,
      oneLateRestart,
      allOverlap: allOverlap(2),
      firstClaimsTwice: versionsBelongTo(1, 2, 1),
    },
    expect: { states: 2_909, generated: 18_075, depth: 27 },
  },
);
/** Two compare-and-sets compete, and a write replaces the outcome before the first claims again. */
export const lineageOverwritten = instance(
  quorumCas,
  { ...withLineage, operations: ["cas", "cas", "put"], versions: 4, values: 3 },
  {
    ...options,
    name: "lineage-overwritten",
    allow: {
      distinctValues,
      nobodyGivesUp,
      versionsInTurn,
      twoAnswers,
      allOverlap: allOverlap(3),
      firstClaimsLast: versionsBelongTo(1, 2, 3, 1),
    },
    expect: { states: 43_191, generated: 237_943, depth: 29 },
  },
);

/** Any values, so that a write can give the key the value that a compare-and-set expects, between its two claims. */
export const lineageAnyValues = instance(
  quorumCas,
  { ...withLineage, replicas: 1, read: 1, write: 1, operations: ["cas", "put"], versions: 3, values: 1 },
  {
    ...options,
    name: "lineage-any-values",
    allow: { nobodyGivesUp, allOverlap: allOverlap(2), writeInBetween: versionsBelongTo(1, 2, 1) },
    expect: { states: 1_049, generated: 2_829, depth: 14 },
  },
);
/** A rival expects the value of a compare-and-set, so both may win. The rival's win says nothing about a forgotten claim. */
export const lineageChained = instance(
  quorumCas,
  { ...withLineage, replicas: 1, read: 1, write: 1, restarts: true, operations: ["cas", "cas"], versions: 3 },
  {
    ...options,
    name: "lineage-chained",
    allow: {
      nobodyGivesUp,
      allOverlap: allOverlap(2),
      firstClaimsTwice: versionsBelongTo(1, 2, 1),
      increments: (_before, _after, { name, args }) =>
        name !== "clientSwaps" || (args.expected === args.op - 1 && args.value === args.op),
    },
    expect: { states: 467, generated: 1_610, depth: 15 },
  },
);

const [r1, r2, r3] = ids("replica", 3).values;

/** Version 1 is promised by the replicas `quorums[0]`, in their order, then version 2 by `quorums[1]`, and so on. */
const promisedInTurnBy = (...quorums: (typeof r1)[][]): Allow => {
  const turns = quorums.flatMap((quorum, i) => quorum.map((r) => ({ r, version: i + 1 })));
  return (before, _after, { name, args }) => {
    if (name !== "replicaPromises") return true;
    const turn = turns[Object.values(before.replica).reduce((sum, { promises }) => sum + promises.length, 0)];
    return turn?.r === args.r && turn.version === args.version;
  };
};

/** The first claim may stay on one replica, where the next two miss it and the fourth finds it. */
export const lineageRevived = instance(
  quorumCas,
  { ...withLineage, operations: ["cas", "cas"], versions: 4 },
  {
    ...options,
    name: "lineage-revived",
    symmetry: false,
    allow: {
      distinctValues,
      versionsInTurn,
      allOverlap: allOverlap(2),
      claimsAlternate: versionsBelongTo(1, 2, 1, 2),
      quorums: promisedInTurnBy([r1, r2], [r2, r3], [r2, r3], [r1, r3]),
    },
    expect: { states: 8_753, generated: 39_591, depth: 26 },
  },
);
/** The first of two replicas restarts between a rival's claims. The second learns from a claim what was forgotten. */
export const lineageSecondHand = instance(
  quorumCas,
  { ...withLineage, replicas: 2, read: 1, restarts: true, operations: ["cas", "cas"], versions: 4 },
  {
    ...options,
    name: "lineage-second-hand",
    symmetry: false,
    allow: {
      distinctValues,
      nobodyGivesUp,
      allOverlap: allOverlap(2),
      rivalClaimsTwice: versionsBelongTo(1, 2, 2, 1),
      quorums: promisedInTurnBy([r1, r2], [r1], [r1, r2], [r1, r2]),
      restartInBetween: (before, _after, { name, args }) =>
        name !== "replicaRestarts" || (args.r === r1 && before.replica[r1].promises.length === 2),
    },
    expect: { states: 430, generated: 2_458, depth: 21 },
  },
);
/** A compare-and-set finds another value, then sends its own on top of a write, and then claims a third time and misses both. */
export const lineageThirdClaim = instance(
  quorumCas,
  { ...withLineage, operations: ["cas", "put", "get"], versions: 5 },
  {
    ...options,
    name: "lineage-third-claim",
    symmetry: false,
    allow: {
      nobodyGivesUp,
      owners: versionsBelongTo(1, 2, 1, 1, 3),
      quorums: promisedInTurnBy([r1, r2], [], [r1, r2], [r2, r3], [r1, r2]),
      requests: (before, _after, { name, args }) => {
        if (name === "clientSwaps") return args.expected === 1 && args.value === 2;
        if (name === "clientPuts") return args.value === 1 && before.replica[r2].version === 1;
        return name !== "clientGets" || before.links.length === 3;
      },
      deliveries: (before, _after, { name, args }) => {
        if (name === "replicaPromises") return before.copies.length === args.version - 1;
        if (name === "replicaAnswers") return args.op === 2 && args.r !== r3 && before.replica[args.r].version === 1;
        return name !== "replicaStores" || [[r1, r2], [r1], [r1], [], [r1, r2]][args.version - 1].includes(args.r);
      },
    },
    outOfReach: ["swapOvertakesWrite", "learnsThatItWon"],
    expect: { states: 129, generated: 1_498, depth: 26 },
  },
);

const always = () => true;

export const readsOne = mutant(putGetGet, "a read returns the first answer", {
  actions: {
    coordinatorReplies: {
      guard: {
        fresh: (s, { op }) =>
          s.operation[op].version > 0 || (s.operation[op].kind === "get" && s.operation[op].answered.size > 0),
      },
    },
  },
  breaks: "realTimeOrder",
  after: 10,
});

export const skipsWriteBack = mutant(putGetGet, "an operation completes before W replicas have accepted its copy", {
  actions: { coordinatorReplies: { guard: { accepted: always } } },
  breaks: "acknowledgedIsKept",
  after: 5,
  also: ["realTimeOrder"],
});

export const swapsAlone = mutant(putCas, "a compare-and-set goes on after one promise", {
  actions: { coordinatorProposes: { guard: { newestOfQuorum: always } } },
  breaks: "swapsAreAtomic",
  after: 6,
  also: ["realTimeOrder"],
});

export const halfPromise = mutant(four, "a compare-and-set goes on after half of the replicas have promised", {
  actions: {
    coordinatorProposes: {
      guard: {
        newestOfQuorum: (s, { version, base }) =>
          four.spec.state.replica.keys.count((r) =>
            s.replica[r].promises.some((promise) => promise.version === version && promise.held <= base),
          ) >= 2,
      },
    },
  },
  breaks: "swapsAreAtomic",
  after: 7,
  also: ["realTimeOrder"],
});

export const waitsForR = mutant(readOne, "an operation completes when R replicas have accepted its copy, not W", {
  actions: {
    coordinatorReplies: {
      guard: { accepted: (s, { version }) => readOne.spec.state.replica.keys.some((r) => hasAccepted(s.replica[r], version)) },
    },
  },
  breaks: "realTimeOrder",
  after: 10,
  also: ["acknowledgedIsKept"],
});

export const keepsTheLast = mutant(putCas, "a replica keeps the copy that came last", {
  actions: { replicaStores: { guard: { newer: always } } },
  breaks: "copiesBecomeNewer",
  after: 10,
  also: ["acknowledgedIsKept"],
});

export const claimsFirst = mutant(putCas, "a replica promises only the lowest version", {
  actions: {
    replicaPromises: {
      guard: {
        claimed: (s, { op, version }) =>
          s.operation[op].phase !== "idle" && version === 1 && s.owners.every((one) => one.version !== 1 || one.op === op),
      },
    },
  },
  breaks: "swapOvertakesWrite",
});

export const storesNothing = mutant(putGetGet, "replicas store nothing", {
  actions: { replicaStores: { guard: { sent: () => false } } },
  breaks: "completes",
});

export const neverCompares = mutant(refined, "a compare-and-set never compares", {
  actions: {
    coordinatorProposes: {
      effect: (s, args) => {
        s.operation[args.op].expected = s.copies.find(({ version }) => version === args.base)?.value ?? 0;
        refined.spec.actions.coordinatorProposes.effect(s, args);
      },
    },
  },
  breaks: "linearizableRegister",
  after: 6,
  also: ["valuesFollowRequests"],
});

export const storesAnotherValue = mutant(refined, "a put stores another value", {
  actions: {
    coordinatorWrites: {
      effect: (s, args) => {
        s.operation[args.op].value = 0;
        refined.spec.actions.coordinatorWrites.effect(s, args);
      },
    },
  },
  breaks: "valuesFollowRequests",
  after: 3,
  also: ["linearizableRegister"],
});

export const acknowledgesPassedOver = mutant(swaps, "a write is acknowledged although a claim has passed over it", {
  actions: {
    coordinatorReplies: {
      guard: { accepted: (s, { version }) => swaps.spec.state.replica.keys.count((r) => s.replica[r].version >= version) >= 2 },
    },
  },
  breaks: "linearizableRegister",
  after: 12,
});

export const givesUpAfterWriting = mutant(refined, "a client is told that nothing was written after its copy was sent", {
  actions: { coordinatorGivesUp: { guard: { notWritten: always } } },
  breaks: "linearizableRegister",
  after: 10,
});

export const inventsCopy = mutant(refined, "a replica stores a version that nobody has sent", {
  actions: { replicaStores: { guard: { sent: always } } },
  breaks: "copiesWereSent",
  after: 1,
});

export const beginsInOrder = mutant(anyOrder, "the last operation waits until the first has begun", {
  actions: {
    clientGets: { guard: (s, { op }) => op > 1 && s.operation[op].phase === "idle" && s.operation[1].phase !== "idle" },
  },
  breaks: "outOfOrder",
});

export const neverReuses = mutant(reusedNumbers, "a write never takes the number of an earlier one", {
  actions: { clientPuts: { guard: (s, { op }) => op === 1 && s.operation[op].phase === "idle" } },
  breaks: "reusedNumberCompletes",
});

export const writeErasesLineage = mutant(lineageAfterWrite, "a plain write makes a replica forget its lineage", {
  actions: {
    replicaStores: {
      effect: (s, args) => {
        s.known[args.r].version = args.version;
        s.known[args.r].since = args.version;
        lineageAfterWrite.spec.actions.replicaStores.effect(s, args);
      },
    },
  },
  breaks: "swapsLearnOutcome",
  after: 8,
});

export const guessesThatItLost = mutant(lineageForgotten, "a compare-and-set takes a forgotten claim for a lost one", {
  actions: { coordinatorProposesWithLineage: { guard: { knowsOutcome: always } } },
  breaks: "linearizableRegister",
  after: 8,
});

export const restartsUnnoticed = mutant(lineageForgotten, "a replica that restarts reports an empty lineage as complete", {
  actions: {
    replicaRestarts: {
      effect: (s, { r }) => {
        s.known[r].version = 0;
        s.known[r].since = 0;
      },
    },
  },
  breaks: "linearizableRegister",
  after: 9,
  also: ["acceptedClaimsAreInherited"],
});

export const startsNewLineage = mutant(lineageAlone, "each claim starts a lineage of its own", {
  actions: {
    coordinatorProposesWithLineage: {
      effect: (s, args) => {
        lineageAlone.spec.actions.coordinatorProposesWithLineage.effect(s, args);
        for (const link of s.links) link.parent = 0;
      },
    },
  },
  breaks: "acceptedClaimsAreInherited",
  after: 6,
  also: ["linearizableRegister"],
});

export const neverClaimsAgain = mutant(lineageAlone, "a compare-and-set that has sent its value never starts over", {
  actions: {
    replicaPromises: {
      guard: { mayClaim: (s, { op }) => s.operation[op].phase === "running" && s.owners.every((one) => one.op !== op) },
    },
  },
  breaks: "learnsThatItWon",
});

export const acceptsWithoutLineage = mutant(lineageOverwritten, "a newer plain write counts as accepting a claim", {
  actions: { coordinatorReplies: { guard: { inherited: always } } },
  breaks: "linearizableRegister",
  after: 18,
});

export const dropsMark = mutant(lineagePassedOn, "a claim does not inherit the mark of what was forgotten", {
  actions: {
    coordinatorProposesWithLineage: {
      effect: (s, args) => {
        lineagePassedOn.spec.actions.coordinatorProposesWithLineage.effect(s, args);
        for (const link of s.links) link.since = 0;
      },
    },
  },
  breaks: "linearizableRegister",
  after: 13,
});

export const keepsOwnMark = mutant(lineageSecondHand, "a replica stores a lineage without its mark of what was forgotten", {
  actions: {
    replicaStores: {
      effect: (s, args) => {
        const { since } = s.known[args.r];
        lineageSecondHand.spec.actions.replicaStores.effect(s, args);
        s.known[args.r].since = since;
      },
    },
  },
  breaks: "linearizableRegister",
  after: 17,
});

export const returnsToOldClaim = mutant(lineageAnyValues, "a compare-and-set goes back to an earlier claim", {
  actions: {
    coordinatorProposesWithLineage: {
      guard: { claimed: (s, { op, version }) => findVersion(s.owners, version)?.op === op && !findVersion(s.links, version) },
    },
  },
  breaks: "linearizableRegister",
  after: 11,
});

export const givesUpAfterLosing = mutant(
  lineageRevived,
  "a client is told that nothing was written once a claim misses its value",
  {
    actions: { coordinatorGivesUp: { guard: { neverSent: always } } },
    breaks: "linearizableRegister",
    after: 20,
  },
);

export const repliesFromOldClaim = mutant(lineageThirdClaim, "a refusal rests on a claim from before the value was sent", {
  actions: { coordinatorReplies: { guard: { nothingSentSince: always } } },
  breaks: "linearizableRegister",
  after: 26,
});
