import { afterEach, expect, test, vi } from "vitest";
import { NIGHTS, sampleByCost, splitByCost } from "./sample-by-cost.ts";

afterEach(() => {
  vi.unstubAllEnvs();
});

test("splitByCost balances the shares, and gives a very costly item one to itself", () => {
  const shares = splitByCost([1, 2, 50, 3, 4], (cost) => cost, 3);
  expect(shares).toEqual([[50], [4, 1], [3, 2]]);
});

test.each([7, 100])("sampleByCost selects each of %i items within a cycle of nights", (length) => {
  const items = Array.from({ length }, (_, i) => i);
  const samples = Array.from({ length: NIGHTS }, (_, night) => {
    vi.stubEnv("TEST_SEED", String(20_000 + night));
    return sampleByCost(items, (item) => 1 + item ** 2);
  });
  expect(samples).not.toContainEqual([]);
  expect(new Set(samples.flat())).toEqual(new Set(items));
});
