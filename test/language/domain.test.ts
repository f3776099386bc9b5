// A domain is a finite set of values, which a spec uses as the type of a variable or a parameter.
import { describe, expect, test } from "vitest";
import {
  boolean,
  ids,
  majorities,
  oneOf,
  optional,
  orderedIds,
  range,
  SpecError,
  subsets,
  subsetsOfSize,
} from "../../specs/language/index.ts";
import { formatTypeName } from "../../specs/language/types/domain.ts";

describe("domains hold their values in the declared order", () => {
  const cases: [
    name: string,
    domain: { readonly values: readonly unknown[] },
    values: unknown[],
  ][] = [
    ["oneOf", oneOf("low", "high"), ["low", "high"]],
    ["range", range(-1, 2), [-1, 0, 1, 2]],
    ["an empty range", range(0, -1), []],
    ["boolean", boolean, [false, true]],
    ["ids, which are numbers at run time", ids("rm", 3), [0, 1, 2]],
    ["no ids", ids("rm", 0), []],
    ["orderedIds", orderedIds("place", 2), [0, 1]],
    ["optional, null first", optional(range(1, 2)), [null, 1, 2]],
    ["subsets", subsets(range(1, 2)), [[], [1], [2], [1, 2]]],
    [
      "majorities of three",
      majorities(range(1, 3)),
      [
        [1, 2],
        [1, 3],
        [2, 3],
        [1, 2, 3],
      ],
    ],
    ["majorities of two", majorities(range(1, 2)), [[1, 2]]],
    [
      "subsetsOfSize",
      subsetsOfSize(range(1, 3), 2),
      [
        [1, 2],
        [1, 3],
        [2, 3],
      ],
    ],
  ];
  test.each(cases)("%s", (_, domain, values) => {
    expect(domain.values).toEqual(values);
  });
});

test("any two majorities intersect", () => {
  for (let size = 1; size <= 7; size++) {
    const quorums = majorities(range(1, size));
    expect(
      quorums.every((one) =>
        quorums.every((other) => one.some((member) => other.includes(member))),
      ),
    ).toBe(true);
  }
});

test("orderedIds have precedes, and ids do not", () => {
  const place = orderedIds("place", 3);
  const [first, second] = place.values;
  expect(place.precedes(first, second)).toBe(true);
  expect(place.precedes(second, first)).toBe(false);
  expect(place.precedes(first, first)).toBe(false);
  expect(ids("rm", 2)).not.toHaveProperty("precedes");
});

test("a domain's quantifiers, iterator and size cover its values", () => {
  const index = range(0, 4);
  expect(index.some((i) => i > 3)).toBe(true);
  expect(index.every((i) => i > 3)).toBe(false);
  expect(index.filter((i) => i % 2 === 0)).toEqual([0, 2, 4]);
  expect(index.count((i) => i % 2 === 0)).toBe(3);
  expect([...index]).toEqual([0, 1, 2, 3, 4]);
  expect(index.size).toBe(5);
});

describe("an invalid domain throws a SpecError that names the call", () => {
  const cases: [name: string, create: () => unknown, message: RegExp][] = [
    ["a negative number of ids", () => ids("rm", -1), /ids\("rm", -1\): .*0 to 1000/],
    ["a number of ids in quotes", () => ids("rm", "4" as never), /ids\("rm", "4"\): .*an integer/],
    [
      "a misspelt constant's ids",
      () => ids("rm", ({} as { rms: number }).rms),
      /ids\("rm", undefined\): expected an integer .* Is the name of the constant misspelt\?/,
    ],
    ["a fractional number of ids", () => ids("rm", 1.5), /ids\("rm", 1\.5\)/],
    ["too many ids", () => orderedIds("place", 1_001), /ids\("place", 1001\)/],
    [
      "a value given twice",
      () => oneOf("low", "high", "low"),
      /oneOf\(low, high, low\): a value is repeated/,
    ],
    ["a range that runs backwards", () => range(3, 1), /range\(3, 1\): .*the smaller first/],
    ["a range of fractions", () => range(0, 0.5), /range\(0, 0\.5\)/],
    ["a range too wide", () => range(0, 2_000_000), /at most a million apart/],
    [
      "the subsets of too many members",
      () => subsets(range(1, 17)),
      /subsets of range\(1, 17\): 17 members .* at most 16/,
    ],
    [
      "the majorities of too many members",
      () => majorities(ids("acceptor", 17)),
      /subsets of acceptor: 17 members/,
    ],
  ];
  test.each(cases)("%s", (_, create, message) => {
    expect(create).toThrow(SpecError);
    expect(create).toThrow(message);
  });
});

test("formatTypeName describes nested domains", () => {
  expect(formatTypeName(optional(oneOf("a", "b")))).toBe("optional(oneOf(a, b))");
  expect(formatTypeName(majorities(ids("acceptor", 3)))).toBe("majorities(acceptor)");
});
