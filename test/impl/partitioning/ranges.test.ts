import fc from "fast-check";
import { expect, test } from "vitest";
import { ownedRanges } from "../../../impl/partitioning/owned-ranges.ts";
import { type RangeTable, rangeTable } from "../../../impl/partitioning/range-table.ts";
import * as spec from "../../../specs/partitioning/ranges.ts";

const KEYS = 6;
const nameOf = (key: number): string => (key === 0 ? "" : String(key));
const change = fc.record({
  kind: fc.constantFrom("split", "merge", "move"),
  key: fc.nat(KEYS - 1),
  owner: fc.nat(2),
});

test("tables change as those of the spec", () => {
  fc.assert(
    fc.property(fc.array(change, { maxLength: 12 }), (changes) => {
      let ours: RangeTable = [{ from: "", owner: 0, epoch: 1 }];
      let theirs: spec.RangeTable<number> = [{ from: 0, owner: 0, epoch: 1 }];
      for (const { kind, key, owner } of changes) {
        const range = spec.rangeOf(theirs, key);
        const [name, isFirst] = [nameOf(key), range.from === key];
        if (kind === "split")
          [ours, theirs] = [rangeTable.split(ours, name), spec.split(theirs, key)];
        else if (kind === "move" && isFirst && range.owner !== owner)
          [ours, theirs] = [rangeTable.move(ours, name, owner), spec.move(theirs, key, owner)];
        else if (
          kind === "merge" &&
          isFirst &&
          key > 0 &&
          spec.rangeOf(theirs, key - 1).owner === range.owner
        )
          [ours, theirs] = [rangeTable.merge(ours, name), spec.merge(theirs, key)];
        expect(ours).toEqual(theirs.map(({ from, ...rest }) => ({ from: nameOf(from), ...rest })));
        expect(rangeTable.rangeOf(ours, name)).toMatchObject({
          from: nameOf(spec.rangeOf(theirs, key).from),
        });
      }
    }),
  );
});

const all = { from: "", until: null };
const end = { from: "m", until: null };

test("an owner serves a range from when it takes it until it has left, and late messages change nothing", () => {
  const ranges = ownedRanges.initial();
  ownedRanges.take(ranges, all, 1);
  ownedRanges.close(ranges, end, 2);
  expect(ownedRanges.stateOf(ranges, end)).toBe("closing");
  expect(ownedRanges.stateOf(ranges, { from: "a", until: "b" })).toBe("served");
  expect(ownedRanges.stateOf(ranges, all)).toBe("closing");
  ownedRanges.leave(ranges, end, 2);
  expect(ownedRanges.stateOf(ranges, all)).toBe("away");
  expect(ownedRanges.hasLeft(ranges, end, 2)).toBe(true);
  ownedRanges.take(ranges, end, 1);
  ownedRanges.take(ranges, end, 2);
  expect(ownedRanges.stateOf(ranges, end)).toBe("away");
  ownedRanges.take(ranges, end, 3);
  ownedRanges.close(ranges, end, 2);
  expect(ownedRanges.stateOf(ranges, end)).toBe("served");
});

test("what has come back is not dropped as left over", () => {
  const ranges = ownedRanges.initial();
  ownedRanges.take(ranges, all, 1);
  ownedRanges.close(ranges, all, 2);
  ownedRanges.leave(ranges, all, 2);
  ownedRanges.expect(ranges, end);
  expect([ownedRanges.stateOf(ranges, end), ownedRanges.hasLeft(ranges, end, 2)]).toEqual([
    "away",
    false,
  ]);
  expect(ownedRanges.hasLeft(ranges, { from: "", until: "m" }, 2)).toBe(true);
});

test("who leaves under a new epoch is not made to leave under an old one", () => {
  const ranges = ownedRanges.initial();
  ownedRanges.take(ranges, all, 3);
  ownedRanges.close(ranges, all, 4);
  ownedRanges.leave(ranges, all, 2);
  expect(ownedRanges.stateOf(ranges, all)).toBe("closing");
  ownedRanges.leave(ranges, all, 4);
  ownedRanges.take(ranges, all, 3);
  expect(ownedRanges.stateOf(ranges, all)).toBe("away");
});
