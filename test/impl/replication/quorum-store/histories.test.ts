// Tests the linearizability check that other tests of the quorum store rely on. An operation's two
// numbers are the times of its call and its return. An "unknown" write may take effect, and an
// "unavailable" one must not.
import { expect, test } from "vitest";
import type { Result } from "../../../../impl/replication/quorum-store/schema.ts";
import { findNonLinearizableKey, type Operation } from "./histories.ts";
import { parseVersion } from "./test-node.ts";

const version = parseVersion("1:a.1.1");
const put = (
  called: number,
  returned: number,
  value: string,
  result: Result | undefined = { type: "written", version },
): Operation => ({
  command: { type: "put", key: "k", value },
  called,
  returned,
  result,
});
const get = (called: number, returned: number, value: string | null, key = "k"): Operation => ({
  command: { type: "get", key },
  called,
  returned,
  result: { type: "value", value, version: value === null ? null : version },
});
const unknown: Result = { type: "unknown", why: "" };
const unavailable: Result = { type: "unavailable", why: "" };

test.each<[string, boolean, Operation[]]>([
  ["no operations", true, []],
  ["a read of the latest write", true, [put(1, 2, "x"), get(3, 4, "x")]],
  ["a stale read", false, [put(1, 2, "x"), get(3, 4, null)]],
  ["a read of the new value during a write", true, [put(1, 9, "x"), get(2, 3, "x")]],
  ["a read of the old value during a write", true, [put(1, 9, "x"), get(2, 3, null)]],
  [
    "reads of the old and then the new value",
    true,
    [put(1, 9, "x"), get(2, 3, null), get(4, 5, "x")],
  ],
  [
    "reads of the new and then the old value",
    false,
    [put(1, 9, "x"), get(2, 3, "x"), get(4, 5, null)],
  ],
  ["concurrent reads of both values", true, [put(1, 9, "x"), get(2, 5, "x"), get(3, 6, null)]],
  [
    "concurrent writes that are read in one order",
    true,
    [put(1, 9, "x"), put(1, 9, "y"), get(2, 3, "x"), get(4, 5, "y")],
  ],
  [
    "concurrent writes that are read in both orders",
    false,
    [put(1, 9, "x"), put(1, 9, "y"), get(2, 3, "x"), get(4, 5, "y"), get(6, 7, "x")],
  ],
  [
    "an unknown write that takes effect late",
    true,
    [put(1, 2, "x", unknown), get(3, 4, null), get(5, 6, "x")],
  ],
  ["an unknown write that never takes effect", true, [put(1, 2, "x", unknown), get(3, 4, null)]],
  [
    "an unknown write that takes effect twice",
    false,
    [put(1, 2, "x", unknown), put(3, 4, "y"), get(5, 6, "x"), get(7, 8, "y"), get(9, 10, "x")],
  ],
  [
    "a read of an unanswered write",
    true,
    [{ ...put(1, 2, "x"), result: undefined }, get(3, 4, "x")],
  ],
  ["a read of a failed write", false, [put(1, 2, "x", unavailable), get(3, 4, "x")]],
  ["a read of a value that nobody wrote", false, [get(1, 2, "x")]],
  ["a read of another key's value", false, [put(1, 2, "x"), get(3, 4, "x", "j")]],
])("a history with %s is linearizable: %s", (_, expected, history) => {
  expect(findNonLinearizableKey(history) === undefined).toBe(expected);
});

test("a history of forty concurrent operations is decided", () => {
  const writes = Array.from({ length: 20 }, (_, i) => put(i, 100 + i, `v${i}`));
  const reads = Array.from({ length: 20 }, (_, i) => get(i, 100 + i, `v${i}`));
  expect(findNonLinearizableKey([...writes, ...reads])).toBe(undefined);
});
