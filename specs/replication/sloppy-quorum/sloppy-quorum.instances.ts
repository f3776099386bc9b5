// Instances that compare the guarantees of sloppy and strict quorums, and their mutants.
import { instancesOf, mutant } from "../../language/index.ts";
import { sloppyQuorum } from "./sloppy-quorum.ts";

export { sloppyQuorum };

const instance = instancesOf(import.meta.url);

export const strict = instance(
  sloppyQuorum,
  { replicas: 3, fallbacks: 0, write: 2, read: 2, writes: 2 },
  { name: "strict", expect: { states: 808, generated: 3_899, depth: 14 } },
);
/** An even number of replicas, with unequal quorums. */
export const strictFour = instance(
  sloppyQuorum,
  { replicas: 4, fallbacks: 0, write: 3, read: 2, writes: 2 },
  { name: "strict-4-3-2", expect: { states: 3_328, generated: 22_337, depth: 17 } },
);
export const oneWrite = instance(
  sloppyQuorum,
  { replicas: 3, fallbacks: 2, write: 2, writes: 1 },
  { name: "one-write", expect: { states: 632, generated: 3_053, depth: 11 } },
);
export const sloppy = instance(
  sloppyQuorum,
  { replicas: 3, fallbacks: 2, write: 2, writes: 2 },
  { name: "sloppy", expect: { states: 15_152, generated: 83_085, depth: 19 } },
);

/** A read misses an acknowledged write even though W + R > N, because the write is on replica 1 and both fallbacks. */
export const staleRead = instance(
  sloppyQuorum,
  { replicas: 3, fallbacks: 2, write: 3, read: 2, writes: 1 },
  {
    name: "stale-read",
    expect: { verdict: "violated", breaks: "readsSeeAcknowledged", states: 810, generated: 4_063, depth: 11 },
  },
);
export const hintLost = instance(
  sloppyQuorum,
  { replicas: 3, fallbacks: 2, write: 2, writes: 1, hintsInMemory: true },
  { name: "hint-lost", expect: { verdict: "violated", breaks: "acknowledgedIsKept", states: 408, generated: 1_519, depth: 7 } },
);

// Replicas that crash stay down.

export const sloppyDown = instance(
  sloppyQuorum,
  { replicas: 3, fallbacks: 2, write: 2, writes: 2, forGood: true },
  { name: "sloppy-down-for-good", expect: { states: 2_948, generated: 7_299, depth: 13 } },
);
export const strictDown = instance(
  sloppyQuorum,
  { replicas: 3, fallbacks: 0, write: 2, writes: 2, forGood: true },
  { name: "strict-down-for-good", expect: { verdict: "violated", breaks: "answers", states: 320, generated: 837, depth: 13 } },
);

export const larger = instance(
  sloppyQuorum,
  { replicas: 3, fallbacks: 2, write: 2, writes: 3 },
  { name: "larger", default: false, expect: { states: 218_384, generated: 1_328_257, depth: 26 } },
);

const { keys: Replica } = sloppy.spec.state.replica;

export const tooEarly = mutant(strict, "a write is acknowledged after one copy", {
  actions: { clientIsAcknowledged: { guard: { quorum: (s) => s.client.stored.size >= 1 } } },
  breaks: "readsSeeAcknowledged",
  after: 4,
  also: ["acknowledgedIsKept"],
});

export const halfAcknowledges = mutant(strictFour, "a write is acknowledged after R copies, which is half of them", {
  actions: { clientIsAcknowledged: { guard: { quorum: (s) => s.client.stored.size >= 2 } } },
  breaks: "readsSeeAcknowledged",
  after: 5,
  also: ["acknowledgedIsKept"],
});

export const deletesFirst = mutant(oneWrite, "a fallback deletes a hint before it is delivered", {
  actions: {
    fallbackHandsOff: {
      effect: (s, { f, r }) => {
        s.fallback[f].hints[r] = 0;
      },
    },
  },
  breaks: "acknowledgedIsKept",
  after: 7,
  also: ["converges"],
});

export const oldOverNew = mutant(sloppy, "a hint replaces a newer copy", {
  actions: {
    fallbackHandsOff: {
      effect: (s, { f, r }) => {
        s.replica[r].copy = s.fallback[f].hints[r];
        s.fallback[f].hints[r] = 0;
      },
    },
  },
  breaks: "converges",
  after: 12,
  also: ["acknowledgedIsKept"],
});

export const givesUp = mutant(oneWrite, "a hint need not be delivered to a replica that is now and then down", {
  fairness: { ...oneWrite.spec.fairness, fallbackHandsOff: { weak: ["f", "r"] } },
  breaks: "hintsAreDelivered",
  after: 8,
  also: ["converges"],
});

export const noStandIn = mutant(sloppyDown, "no fallback need stand in", {
  fairness: { replicaStores: { strong: ["r"] }, clientIsAcknowledged: "weak" },
  breaks: "answers",
  after: 4,
});

export const replicaFirst = mutant(oneWrite, "one copy must be on a replica", {
  actions: {
    clientIsAcknowledged: {
      guard: { quorum: (s) => s.client.stored.size >= 2 && Replica.some((r) => s.replica[r].copy === s.client.written) },
    },
  },
  breaks: "acknowledgedByFallbacks",
});

export const writesOnce = mutant(strict, "the client writes once", {
  actions: { clientWrites: { guard: (s) => s.client.written === 0 } },
  breaks: "allAcknowledged",
});

export const countsFallbackTwice = mutant(oneWrite, "one fallback stores two of the W copies", {
  actions: { fallbackStores: { guard: { free: () => true } } },
  breaks: "acknowledgedIsKept",
  after: 6,
});
