import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { defineLimit } from "../../../impl/runtime/limit.ts";
import { runWithTinyLimits } from "../../../impl/runtime/simulator/tiny-limits.ts";

const batch = defineLimit("batch", 1_000, { tiny: 1 });
const inflight = defineLimit("inflight", 2, { tiny: 1 });
const SEEDS = Array.from({ length: 200 }, (_, seed) => seed);

const readInEachRun = <T>(read: () => T): T[] => SEEDS.map((seed) => runWithTinyLimits(seed, read));

test("runs lower each limit independently, and never raise one", () => {
  expect(new Set(readInEachRun(() => `${batch.value} ${inflight.value}`))).toEqual(
    new Set(["1 1", "2 1", "3 1", "1000 1", "1 2", "2 2", "3 2", "1000 2"]),
  );
});

test("a limit does not depend on which limits the run has read before", () => {
  expect(readInEachRun(() => [inflight.value, batch.value][1])).toEqual(
    readInEachRun(() => batch.value),
  );
});

test("concurrent runs keep their own limits, while other code keeps the usual ones", async () => {
  const runs = readInEachRun(() => setImmediate().then(() => batch.value));
  expect(batch.value).toBe(1_000);
  expect(runWithTinyLimits(undefined, () => batch.value)).toBe(1_000);
  expect(await Promise.all(runs)).toEqual(readInEachRun(() => batch.value));
});

test("a tiny value above the usual one is refused", () => {
  expect(() => defineLimit("batch", 1, { tiny: 2 })).toThrow("at most 1, not 2");
});
