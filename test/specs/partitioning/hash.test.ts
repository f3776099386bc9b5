// Tests the 32-bit hash of keys. `byRemainder` assigns a hash to one of n nodes modulo n, and
// `bySlots` by cutting the hashes into n equal ranges. `toDegrees` places a hash on a circle.
import { expect, test } from "vitest";
import {
  byRemainder,
  bySlots,
  fnv1a,
  hashOf,
  toDegrees,
} from "../../../specs/partitioning/hash.ts";

test("FNV-1a gives the hashes that its authors list", () => {
  expect(["", "a", "foobar"].map(fnv1a)).toEqual([0x811c9dc5, 0xe40c292c, 0xbf9cf968]);
});

test("byRemainder and bySlots spread 10,000 consecutive keys evenly over 10 nodes", () => {
  for (const nodeOf of [byRemainder, bySlots]) {
    const counts = Array.from({ length: 10 }, () => 0);
    for (let key = 0; key < 10_000; key++) counts[nodeOf(hashOf(String(key)), 10)] += 1;
    expect(Math.min(...counts)).toBeGreaterThan(900);
    expect(Math.max(...counts)).toBeLessThan(1_100);
  }
});

test("the least hash is in the first slot and the greatest in the last", () => {
  expect([0, 2 ** 31 - 1, 2 ** 31, 2 ** 32 - 1].map((hash) => bySlots(hash, 2))).toEqual([
    0, 0, 1, 1,
  ]);
  expect([0, 2 ** 30, 2 ** 31].map(toDegrees)).toEqual([0, 90, 180]);
});
