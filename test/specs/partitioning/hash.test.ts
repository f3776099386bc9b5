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
  const nodes = 10;
  for (const nodeOf of [byRemainder, bySlots]) {
    const counts = Array.from({ length: nodes }, () => 0);
    for (let key = 0; key < 10_000; key++) {
      const hash = hashOf(String(key));
      counts[nodeOf(hash, nodes)] += 1;
    }

    // Each node is within 10% of its fair share of 1,000.
    expect(Math.min(...counts)).toBeGreaterThan(900);
    expect(Math.max(...counts)).toBeLessThan(1_100);
  }
});

test("the least hash is in the first slot and the greatest in the last", () => {
  const HASHES = 2 ** 32;
  const slotOfTwo = (hash: number) => bySlots(hash, 2);
  expect([0, HASHES / 2 - 1].map(slotOfTwo)).toEqual([0, 0]);
  expect([HASHES / 2, HASHES - 1].map(slotOfTwo)).toEqual([1, 1]);
  expect([0, HASHES / 4, HASHES / 2].map(toDegrees)).toEqual([0, 90, 180]);
});
