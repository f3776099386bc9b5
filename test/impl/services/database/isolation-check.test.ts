// A shard with one of these bugs already differs from its model. The check of isolation must find
// them too, in case the model has the same mistake.
import { expect, test } from "vitest";
import { IsolationCheck } from "../../../../impl/services/database/conformance/isolation.mapping.ts";

const ALL_KEYS = { from: "", until: null };
const ROW = { key: "b", value: "first" };

const write = (name: string, at: number) => ({ name, at, writes: new Map([["b", name]]) });

const createCheck = (): IsolationCheck => {
  const check = new IsolationCheck();
  expect(check.checkCommit(write("first", 2), 0)).toEqual([]);
  return check;
};

test("a snapshot must have exactly the commits up to its number", () => {
  const check = createCheck();
  expect(check.checkSnapshotRead(1, { ...ALL_KEYS, rows: [] })).toEqual([]);
  expect(check.checkSnapshotRead(2, { ...ALL_KEYS, rows: [ROW] })).toEqual([]);
  expect(check.checkSnapshotRead(1, { ...ALL_KEYS, rows: [ROW] })).toHaveLength(1);
  expect(check.checkSnapshotRead(2, { ...ALL_KEYS, rows: [] })).toHaveLength(1);
});

test("a read under a lock must see the latest commit", () => {
  const check = createCheck();
  expect(check.checkLockedRead("reader", { ...ALL_KEYS, rows: [ROW] })).toEqual([]);
  expect(check.checkLockedRead("reader", { ...ALL_KEYS, rows: [] })).toHaveLength(1);
});

test("a transaction may not commit a key that was written since its snapshot", () => {
  expect(createCheck().checkCommit(write("second", 3), 2)).toEqual([]);
  expect(createCheck().checkCommit(write("second", 3), 1)).toEqual([
    { field: "transaction[second].writersSinceItsSnapshot", implementation: ["first"], spec: [] },
  ]);
});
