// Tests the linearizability check that other tests of the quorum store rely on. `put("x", [1, 9])`
// is called at time 1 and returns at time 9. `get("x", [2, 3])` is a read that returns "x". An
// "unknown" write may take effect, and an "unavailable" one must not.
import { expect, test } from "vitest";
import type { Result } from "../../../../impl/replication/quorum-store/schema.ts";
import { findNonLinearizableKey, type Operation } from "./histories.ts";
import { parseVersion } from "./test-node.ts";

type Interval = [called: number, returned: number];

const version = parseVersion("1:a.1.1");
const put = (
  value: string,
  [called, returned]: Interval,
  result: Result | undefined = { type: "written", version },
): Operation => ({
  command: { type: "put", key: "k", value },
  called,
  returned,
  result,
});
const get = (value: string | null, [called, returned]: Interval, key = "k"): Operation => ({
  command: { type: "get", key },
  called,
  returned,
  result: { type: "value", value, version: value === null ? null : version },
});
const unknown: Result = { type: "unknown", why: "" };
const unavailable: Result = { type: "unavailable", why: "" };

test.each<[description: string, isLinearizable: boolean, history: Operation[]]>([
  ["no operations", true, []],
  ["a read of the latest write", true, [put("x", [1, 2]), get("x", [3, 4])]],
  ["a stale read", false, [put("x", [1, 2]), get(null, [3, 4])]],
  ["a read of the new value during a write", true, [put("x", [1, 9]), get("x", [2, 3])]],
  ["a read of the old value during a write", true, [put("x", [1, 9]), get(null, [2, 3])]],
  [
    "reads of the old and then the new value",
    true,
    [put("x", [1, 9]), get(null, [2, 3]), get("x", [4, 5])],
  ],
  [
    "reads of the new and then the old value",
    false,
    [put("x", [1, 9]), get("x", [2, 3]), get(null, [4, 5])],
  ],
  [
    "concurrent reads of both values",
    true,
    [put("x", [1, 9]), get("x", [2, 5]), get(null, [3, 6])],
  ],
  [
    "concurrent writes that are read in one order",
    true,
    [put("x", [1, 9]), put("y", [1, 9]), get("x", [2, 3]), get("y", [4, 5])],
  ],
  [
    "concurrent writes that are read in both orders",
    false,
    [put("x", [1, 9]), put("y", [1, 9]), get("x", [2, 3]), get("y", [4, 5]), get("x", [6, 7])],
  ],
  [
    "an unknown write that takes effect late",
    true,
    [put("x", [1, 2], unknown), get(null, [3, 4]), get("x", [5, 6])],
  ],
  [
    "an unknown write that never takes effect",
    true,
    [put("x", [1, 2], unknown), get(null, [3, 4])],
  ],
  [
    "an unknown write that takes effect twice",
    false,
    [
      put("x", [1, 2], unknown),
      put("y", [3, 4]),
      get("x", [5, 6]),
      get("y", [7, 8]),
      get("x", [9, 10]),
    ],
  ],
  [
    "a read of an unanswered write",
    true,
    [{ ...put("x", [1, 2]), result: undefined }, get("x", [3, 4])],
  ],
  ["a read of a failed write", false, [put("x", [1, 2], unavailable), get("x", [3, 4])]],
  ["a read of a value that nobody wrote", false, [get("x", [1, 2])]],
  ["a read of another key's value", false, [put("x", [1, 2]), get("x", [3, 4], "j")]],
])("a history with %s is linearizable: %s", (_, expected, history) => {
  expect(findNonLinearizableKey(history) === undefined).toBe(expected);
});

test("a history of forty concurrent operations is decided", () => {
  // All calls come before the first return, at time 100.
  const writes = Array.from({ length: 20 }, (_, i) => put(`v${i}`, [i, 100 + i]));
  const reads = Array.from({ length: 20 }, (_, i) => get(`v${i}`, [i, 100 + i]));
  expect(findNonLinearizableKey([...writes, ...reads])).toBe(undefined);
});
