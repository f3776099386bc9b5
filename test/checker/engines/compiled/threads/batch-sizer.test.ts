import { expect, test } from "vitest";
import { BatchSizer } from "../../../../../checker/engines/compiled/threads/phase-runner.ts";

/** The lengths of runs in which a chunk takes so many milliseconds. */
const runsAt = (...speeds: number[]) => {
  const stride = new BatchSizer();
  return speeds.map((milliseconds) => {
    const chunks = stride.next();
    for (let i = 0; i < chunks; i++) stride.record(milliseconds);
    return chunks;
  });
};

test("the runs of a fast thread double, up to a limit", () => {
  expect(runsAt(0, 0.1, 0.1, 0.1, 0.1, 0.1, 0.1, 0.1, 0.1, 0.1)).toEqual([
    1, 2, 4, 8, 16, 32, 64, 128, 128, 128,
  ]);
});

test("a thread that is still learning takes few chunks, and one at least", () => {
  expect(runsAt(500, 500, 20, 20, 20, 20)).toEqual([1, 1, 1, 2, 3, 3]);
});

test("a thread that has become slow takes few at once", () => {
  expect(runsAt(1, 1, 1, 1, 30, 30)).toEqual([1, 2, 4, 8, 16, 2]);
});

test("the length stays while nothing is surveyed", () => {
  const stride = new BatchSizer();
  stride.record(1);
  expect([stride.next(), stride.next()]).toEqual([2, 2]);
});
