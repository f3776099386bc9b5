// Small instances of distributed linear hashing, and mutants that its properties catch.
import { instancesOf, mutant } from "../../language/index.ts";
import { firstLevelOf, imageFrom, linearHashing, parentOf } from "./linear-hashing.ts";

export { linearHashing };

const instance = instancesOf(import.meta.url);

export const fourBuckets = instance(
  linearHashing,
  { buckets: 4, keys: [2, 3] },
  { name: "four-buckets", outOfReach: ["thirdForward"], expect: { states: 675, generated: 1_629, depth: 21 } },
);
export const fourKeys = instance(
  linearHashing,
  { buckets: 4, keys: [0, 1, 2, 3] },
  { name: "four-keys", outOfReach: ["thirdForward"], expect: { states: 4_718, generated: 12_169, depth: 25 } },
);
/** As the file grows, key 7 moves through buckets 0, 1, 3 and 7. */
export const eightBuckets = instance(
  linearHashing,
  { buckets: 8, keys: [7] },
  { name: "eight-buckets", expect: { states: 903, generated: 2_095, depth: 37 } },
);
export const everyKey = instance(
  linearHashing,
  { buckets: 8, keys: [0, 1, 2, 3, 4, 5, 6, 7] },
  { name: "every-key", default: false, expect: { states: 669_552, generated: 1_839_367, depth: 50 } },
);

export const staleOwner = mutant(fourBuckets, "a bucket stores whatever a client sends it", {
  actions: { write: { guard: { owner: () => true } } },
  breaks: "writtenIsFound",
  after: 3,
});

export const keepsLevel = mutant(fourBuckets, "a bucket that takes the keys of a merged one keeps its level", {
  actions: {
    takeKeys: {
      effect: (s) => {
        const { of, to } = s.transfer!;
        s.bucket[to].level = firstLevelOf(of);
        for (const key of s.moving) s.bucket[to].holds.add(key);
        s.moving.clear();
        s.transfer = null;
      },
    },
  },
  breaks: "oneOwner",
  after: 4,
  also: ["writtenIsFound", "answered"],
});

export const twoChanges = mutant(fourBuckets, "the coordinator orders a merge before the split has ended", {
  actions: { merge: { guard: { oneAtATime: () => true } } },
  breaks: "oneOwner",
  after: 4,
  also: ["writtenIsFound", "answered"],
});

export const ownLevel = mutant(fourBuckets, "a bucket forwards to the address that its own level gives", {
  actions: {
    forward: {
      effect: (s) => {
        const { key, at, forwards } = s.request!;
        if (forwards === 0) s.image = imageFrom(at, s.bucket[at].level!);
        s.request = { key, at: key % 2 ** s.bucket[at].level!, forwards: forwards + 1 };
      },
    },
  },
  breaks: "answered",
  after: 7,
});

export const bitByBit = mutant(eightBuckets, "a bucket forwards only to the buckets that were split off it", {
  actions: {
    forward: {
      effect: (s) => {
        const { key, at, forwards } = s.request!;
        if (forwards === 0) s.image = imageFrom(at, s.bucket[at].level!);
        let child = key;
        while (parentOf(child) !== at) child = parentOf(child);
        s.request = { key, at: child, forwards: forwards + 1 };
      },
    },
  },
  breaks: "twoForwards",
  after: 18,
});

export const splitsWait = mutant(eightBuckets, "no bucket splits while a request is on its way", {
  actions: { split: { guard: { oneAtATime: (s) => s.transfer === null && s.request === null } } },
  breaks: "thirdForward",
});

export const neverMerges = mutant(fourBuckets, "buckets never merge", {
  actions: { merge: { when: false } },
  breaks: "imageTooLarge",
});
