// Small instances of range partitioning, and mutants that its properties catch.
import { instancesOf, mutant } from "../../language/index.ts";
import { rangePartitioning } from "./range-partitioning.ts";
import { rangeOf } from "./ranges.ts";

export { rangePartitioning };

const instance = instancesOf(import.meta.url);

/** A single range, which is moved but never split. */
export const oneKey = instance(
  rangePartitioning,
  { nodes: 2, keys: 1, moves: 2 },
  { outOfReach: ["spread"], expect: { states: 19, generated: 30, depth: 8 } },
);
export const twoKeys = instance(
  rangePartitioning,
  { nodes: 2, keys: 2, moves: 2 },
  { expect: { states: 724, generated: 2_227, depth: 17 } },
);
export const threeNodes = instance(
  rangePartitioning,
  { nodes: 3, keys: 2, moves: 2 },
  { expect: { states: 4_970, generated: 15_605, depth: 17 } },
);
/** With three keys, a range can still hold several keys after a split. */
export const threeKeys = instance(
  rangePartitioning,
  { nodes: 2, keys: 3, moves: 1 },
  { outOfReach: ["cameBack"], expect: { states: 1_698, generated: 7_923, depth: 17 } },
);

export const threeEach = instance(
  rangePartitioning,
  { nodes: 3, keys: 3, moves: 2 },
  { default: false, expect: { states: 456_582, generated: 2_167_451, depth: 26 } },
);

export const withoutEpoch = mutant(oneKey, "a node takes a range without looking at the epoch", {
  actions: { take: { guard: { newer: () => true } } },
  breaks: "oneOwner",
  after: 7,
  also: ["acknowledgedIsKept", "answeredByOwner", "tableIsFollowed"],
});

export const answersOn = mutant(oneKey, "the old owner answers until the new one has the range", {
  actions: {
    handOver: {
      effect: (s, { n, key }) => {
        const { owner, epoch } = rangeOf(s.table, key);
        s.messages.add({ type: "Range", to: owner, keys: [key], epoch, stored: s.node[n].stored.has(key) ? [key] : [] });
      },
    },
  },
  breaks: "oneOwner",
  after: 3,
  also: ["acknowledgedIsKept", "answeredByOwner", "onTheWay"],
});

export const trustsClient = mutant(oneKey, "a node answers whoever asks it", {
  actions: { write: { guard: { serves: () => true } } },
  breaks: "answeredByOwner",
  after: 1,
  also: ["acknowledgedIsKept"],
});

export const leavesDataBehind = mutant(oneKey, "a range is sent before the last write to it is stored", {
  actions: {
    handOver: {
      effect: (s, { n, key }) => {
        const { owner, epoch } = rangeOf(s.table, key);
        s.messages.add({ type: "Range", to: owner, keys: [key], epoch, stored: [] });
        s.node[n].serves.remove(key);
        s.node[n].stored.remove(key);
      },
    },
  },
  breaks: "acknowledgedIsKept",
  after: 4,
});

export const lesserEpoch = mutant(twoKeys, "merged ranges get the epoch of the left one", {
  actions: {
    merge: {
      effect: (s, { key }) => {
        s.table = s.table.filter(({ from }) => from !== key);
      },
    },
  },
  breaks: "noKeyLost",
  after: 10,
  also: ["tableIsFollowed", "deadlock"],
});

export const neverSent = mutant(oneKey, "the old owner need not let go", {
  fairness: { take: "weak" },
  breaks: "tableIsFollowed",
  after: 1,
});

export const neverSplit = mutant(twoKeys, "ranges are never split", { actions: { split: { when: false } }, breaks: "spread" });

export const neverBack = mutant(oneKey, "a range is never moved back", {
  actions: { move: { guard: { elsewhere: (s, { key, to }) => s.node[to].epoch[key] === 0 } } },
  breaks: "cameBack",
});

export const atOnce = mutant(oneKey, "old and new owner change places in one step", {
  actions: {
    handOver: {
      effect: (s, { n, key }) => {
        const { owner, epoch } = rangeOf(s.table, key);
        s.node[n].serves.remove(key);
        s.node[owner].serves.add(key);
        s.node[owner].epoch[key] = epoch;
        if (s.node[n].stored.has(key)) s.node[owner].stored.add(key);
      },
    },
  },
  breaks: "onTheWay",
});

export const mergesInTransit = mutant(twoKeys, "a range is merged while it is still moving", {
  actions: { merge: { guard: { settled: () => true } } },
  breaks: "oneOwner",
  after: 11,
  also: ["acknowledgedIsKept", "answeredByOwner", "tableIsFollowed"],
});
