// `rangeTable` maps key ranges to their owners. `ownedRanges` is one owner's view: `take` starts
// serving a range, `close` begins to hand it over, `leave` ends that, and `expect` announces an
// incoming range. The numeric argument is the range's epoch, which grows with each move.
import fc from "fast-check";
import { expect, test } from "vitest";
import { ownedRanges } from "../../../../impl/partitioning/range-partitioning/owned-ranges.ts";
import {
  type RangeTable,
  rangeTable,
} from "../../../../impl/partitioning/range-partitioning/range-table.ts";
import * as spec from "../../../../specs/partitioning/range-partitioning/ranges.ts";

const KEYS = 6;
/** The spec's keys are numbers. The implementation's are strings, of which "" is the lowest. */
const nameOf = (key: number): string => (key === 0 ? "" : String(key));
const change = fc.record({
  kind: fc.constantFrom("split", "merge", "move"),
  key: fc.nat(KEYS - 1),
  owner: fc.nat(2),
});

test("rangeTable splits, merges and moves ranges like the spec", () => {
  fc.assert(
    fc.property(fc.array(change, { maxLength: 12 }), (changes) => {
      let actual: RangeTable = [{ from: "", owner: 0, epoch: 1 }];
      let expected: spec.RangeTable<number> = [{ from: 0, owner: 0, epoch: 1 }];
      for (const { kind, key, owner } of changes) {
        const range = spec.rangeOf(expected, key);
        const name = nameOf(key);
        const startsRange = range.from === key;
        const hasSameOwnerBefore = key > 0 && spec.rangeOf(expected, key - 1).owner === range.owner;

        // Apply the change to both tables, unless it is invalid.
        if (kind === "split") {
          actual = rangeTable.split(actual, name);
          expected = spec.split(expected, key);
        } else if (kind === "move" && range.owner !== owner) {
          actual = rangeTable.move(actual, name, owner);
          expected = spec.move(expected, range.from, owner);
        } else if (kind === "merge" && startsRange && hasSameOwnerBefore) {
          actual = rangeTable.merge(actual, name);
          expected = spec.merge(expected, key);
        }

        expect(actual).toEqual(
          expected.map(({ from, ...rest }) => ({ from: nameOf(from), ...rest })),
        );
        expect(rangeTable.rangeOf(actual, name)).toMatchObject({
          from: nameOf(spec.rangeOf(expected, key).from),
        });
      }
    }),
  );
});

const all = { from: "", until: null };
const upperHalf = { from: "m", until: null };

test("a range is served from take until leave, and stale epochs are ignored", () => {
  const ranges = ownedRanges.initial();
  ownedRanges.take(ranges, all, 1);

  // Hand over the upper half in epoch 2. That affects every span that overlaps it.
  ownedRanges.close(ranges, upperHalf, 2);
  expect(ownedRanges.stateOf(ranges, upperHalf)).toBe("closing");
  expect(ownedRanges.stateOf(ranges, { from: "a", until: "b" })).toBe("served");
  expect(ownedRanges.stateOf(ranges, all)).toBe("closing");
  ownedRanges.leave(ranges, upperHalf, 2);
  expect(ownedRanges.stateOf(ranges, all)).toBe("away");
  expect(ownedRanges.hasLeft(ranges, upperHalf, 2)).toBe(true);

  // Late messages from epochs 1 and 2 do not bring it back.
  ownedRanges.take(ranges, upperHalf, 1);
  ownedRanges.take(ranges, upperHalf, 2);
  expect(ownedRanges.stateOf(ranges, upperHalf)).toBe("away");

  // Epoch 3 does, and a late close is then ignored.
  ownedRanges.take(ranges, upperHalf, 3);
  ownedRanges.close(ranges, upperHalf, 2);
  expect(ownedRanges.stateOf(ranges, upperHalf)).toBe("served");
});

test("a range that is moving back in no longer counts as left", () => {
  const ranges = ownedRanges.initial();
  ownedRanges.take(ranges, all, 1);
  ownedRanges.close(ranges, all, 2);
  ownedRanges.leave(ranges, all, 2);
  ownedRanges.expect(ranges, upperHalf);
  expect(ownedRanges.stateOf(ranges, upperHalf)).toBe("away");
  expect(ownedRanges.hasLeft(ranges, upperHalf, 2)).toBe(false);
  expect(ownedRanges.hasLeft(ranges, { from: "", until: "m" }, 2)).toBe(true);
});

test("a closing range ignores a leave with an older epoch", () => {
  const ranges = ownedRanges.initial();
  ownedRanges.take(ranges, all, 3);
  ownedRanges.close(ranges, all, 4);
  ownedRanges.leave(ranges, all, 2);
  expect(ownedRanges.stateOf(ranges, all)).toBe("closing");
  ownedRanges.leave(ranges, all, 4);
  ownedRanges.take(ranges, all, 3);
  expect(ownedRanges.stateOf(ranges, all)).toBe("away");
});
