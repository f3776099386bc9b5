// Instances of quorum overlap for common sizes, and its mutants. A test checks that quorums overlap exactly when W + R > N, for
// every N up to five and every W and R.
import { instancesOf, mutant } from "../../language/index.ts";
import { quorumOverlap } from "./quorum-overlap.ts";

export { quorumOverlap };

const instance = instancesOf(import.meta.url);

export const majorities = instance(
  quorumOverlap,
  { replicas: 3, write: 2, read: 2 },
  {
    proof: { assuming: ({ replicas, write, read }) => write + read > replicas },
    expect: { states: 16, generated: 25, depth: 3 },
  },
);
export const writeAll = instance(
  quorumOverlap,
  { replicas: 3, write: 3, read: 1 },
  { expect: { states: 8, generated: 11, depth: 3 } },
);
export const readAll = instance(
  quorumOverlap,
  { replicas: 3, write: 1, read: 3 },
  { expect: { states: 8, generated: 11, depth: 3 } },
);
export const one = instance(
  quorumOverlap,
  { replicas: 3, write: 1, read: 1 },
  { expect: { verdict: "violated", breaks: "quorumsMeet", states: 16, generated: 25, depth: 3 } },
);
export const halves = instance(
  quorumOverlap,
  { replicas: 4, write: 2, read: 2 },
  { expect: { verdict: "violated", breaks: "quorumsMeet", states: 49, generated: 85, depth: 3 } },
);
export const four = instance(
  quorumOverlap,
  { replicas: 4, write: 3, read: 2 },
  { expect: { states: 35, generated: 59, depth: 3 } },
);
export const five = instance(
  quorumOverlap,
  { replicas: 5, write: 3, read: 3 },
  { expect: { states: 121, generated: 221, depth: 3 } },
);
export const seven = instance(
  quorumOverlap,
  { replicas: 7, write: 4, read: 4 },
  { expect: { states: 1_296, generated: 2_521, depth: 3 } },
);

export const larger = instance(
  quorumOverlap,
  { replicas: 9, write: 5, read: 5 },
  { name: "larger", expect: { states: 16_129, generated: 32_005, depth: 3 } },
);

export const oneFewer = mutant(majorities, "a reader is content with one replica fewer", {
  actions: { readerChooses: { guard: { enough: (_s, { chosen }) => chosen.length === 1 } } },
  breaks: "quorumsMeet",
  after: 2,
});

export const writesHalf = mutant(four, "a writer is content with half of the replicas", {
  actions: { writerChooses: { guard: { enough: (_s, { chosen }) => chosen.length === 2 } } },
  breaks: "quorumsMeet",
  after: 2,
});

export const noReader = mutant(majorities, "the reader never chooses", {
  actions: { readerChooses: { when: false } },
  breaks: "bothChosen",
  also: ["deadlock"],
});
