// Backpressure pauses a node's input while too much waits for the disk. `took(bytes, pending)`
// reports an input and `synced(pending)` a finished sync, where `pending` is the number of records
// that are not yet on disk.
import { beforeEach, expect, test } from "vitest";
import { createBackpressure } from "../../../../impl/runtime/server/backpressure.ts";

let calls: string[] = [];
const source = { pause: () => void calls.push("pause"), resume: () => void calls.push("resume") };
const withLimits = ({ records, bytes }: { records: number; bytes: number }) =>
  createBackpressure(source, records, bytes);

beforeEach(() => {
  calls = [];
});

test("input pauses above the record limit, and resumes at half of it", () => {
  const backpressure = withLimits({ records: 10, bytes: 1000 });
  backpressure.took(1, 10);
  expect(calls).toEqual([]);
  backpressure.took(1, 11);
  backpressure.took(1, 12);
  expect(calls).toEqual(["pause"]);
  backpressure.synced(6);
  expect(calls).toEqual(["pause"]);
  backpressure.synced(5);
  expect(calls).toEqual(["pause", "resume"]);
});

test("bytes count until the second sync after their arrival, since the first may not include them", () => {
  const backpressure = withLimits({ records: 1000, bytes: 100 });
  backpressure.took(60, 1);
  backpressure.took(60, 2);
  expect(calls).toEqual(["pause"]);
  backpressure.synced(1);
  expect(calls).toEqual(["pause"]);
  backpressure.synced(1);
  expect(calls).toEqual(["pause", "resume"]);
});

test("inputs that write no record do not count toward the byte limit", () => {
  const backpressure = withLimits({ records: 10, bytes: 100 });
  for (let i = 0; i < 100; i++) backpressure.took(60, 0);
  expect(calls).toEqual([]);
});

test("input never resumes after hold()", () => {
  const backpressure = withLimits({ records: 10, bytes: 100 });
  backpressure.hold();
  backpressure.took(1, 100);
  backpressure.synced(0);
  expect(calls).toEqual(["pause"]);
});
