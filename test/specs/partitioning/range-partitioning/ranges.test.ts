// Tests the table that assigns ranges of keys to nodes. A range extends to the start of the next
// one, and its epoch increases when its owner changes.
import { expect, test } from "vitest";
import {
  endOf,
  merge,
  move,
  rangeOf,
  split,
} from "../../../../specs/partitioning/range-partitioning/ranges.ts";

const table = [
  { from: 0, owner: "A", epoch: 1 },
  { from: 10, owner: "B", epoch: 3 },
];

test("rangeOf returns the last range that starts at or before the key", () => {
  expect([0, 9, 10, 99].map((key) => rangeOf(table, key).owner)).toEqual(["A", "A", "B", "B"]);
  expect(() => rangeOf(table, -1)).toThrow("key -1 lies before the first range of the table");
});

test("endOf returns the start of the next range, or the end of the key space", () => {
  const endOfKeySpace = 100;
  expect(table.map((range) => endOf(table, range, endOfKeySpace))).toEqual([10, endOfKeySpace]);
});

test("split keeps the owner, and merge undoes it", () => {
  const halves = split(table, 5);
  expect(halves).toEqual([table[0], { from: 5, owner: "A", epoch: 1 }, table[1]]);
  expect(merge(halves, 5)).toEqual(table);

  // Splitting at an existing boundary changes nothing.
  expect(split(table, 10)).toEqual(table);
});

test("move increments the epoch, and merge keeps the higher one", () => {
  // Move B's range, which starts at key 10, to A. Then remove the boundary at 10.
  const moved = move(table, 10, "A");
  expect(moved).toEqual([table[0], { from: 10, owner: "A", epoch: 4 }]);
  expect(merge(moved, 10)).toEqual([{ from: 0, owner: "A", epoch: 4 }]);
});
