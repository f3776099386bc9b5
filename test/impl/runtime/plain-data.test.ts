// Plain data consists of primitives, arrays and ordinary objects. `canonicalText` serializes it so
// that equal values have equal texts. An `Interner` names values, and keeps bags (multisets) of
// them in a fixed order.
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { canonicalText, deepFreeze, isDeepEqual } from "../../../impl/runtime/plain-data.ts";
import { Interner } from "../../../impl/runtime/system/interner.ts";

const plain = fc.object({ withNullPrototype: false, withMap: false, withSet: false });

test("canonicalText ignores the order of fields", async () => {
  const reversed = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(reversed);
    if (typeof value !== "object" || value === null) return value;
    return Object.fromEntries(
      Object.entries(value)
        .reverse()
        .map(([name, part]) => [name, reversed(part)]),
    );
  };
  await fc.assert(
    fc.property(plain, (value) => canonicalText(value) === canonicalText(reversed(value))),
  );
});

test("canonicalText distinguishes different values, and agrees with isDeepEqual", () => {
  const values = [
    0,
    -0,
    1,
    "1",
    "",
    null,
    undefined,
    Number.NaN,
    true,
    "true",
    1n,
    [],
    {},
    [[]],
    [{}],
    { a: undefined },
    { a: null },
  ];
  const more = [
    ["a", "b"],
    ["a,b"],
    ['a","b'],
    { a: 1, b: 2 },
    { "a:1,b": 2 },
    { a: { b: 1 } },
    { a: [1] },
    [undefined],
    "null",
    "{}",
  ];
  const all = [...values, ...more];
  expect(new Set(all.map(canonicalText)).size).toBe(all.length);
  for (const a of all)
    for (const b of all) expect(isDeepEqual(a, b)).toBe(canonicalText(a) === canonicalText(b));
});

test("isDeepEqual compares plain data by value, and is false for anything else", () => {
  expect(isDeepEqual({ a: [1, { b: 2 }], c: 3 }, { c: 3, a: [1, { b: 2 }] })).toBe(true);
  expect(isDeepEqual({ a: 1 }, { a: 1, b: 2 })).toBe(false);
  expect(isDeepEqual({ a: undefined }, { b: undefined })).toBe(false);
  const [map, run] = [new Map(), () => {}];
  expect([isDeepEqual(map, map), isDeepEqual(run, run)]).toEqual([false, false]);
});

test.each([
  [{ a: [1, new Set()] }, "a.1 is a Set"],
  [new Date(0), "The value is a Date"],
  [{ at: { deep: Symbol("x") } }, "at.deep is a symbol"],
  [[new (class Thing {})()], "0 is a Thing"],
])("canonicalText names the path of a value that is not plain data: %o", (value, message) => {
  expect(() => canonicalText(value)).toThrow(message);
});

test("deepFreeze freezes nested values, even inside a frozen object", () => {
  const value = deepFreeze(Object.freeze({ a: [{ b: 1 }], c: { d: [] as number[] } }));
  expect(() => value.c.d.push(1)).toThrow(TypeError);
  expect(Object.isFrozen(value.a[0])).toBe(true);
});

test("an interned bag does not depend on insertion order", async () => {
  const items = fc.array(fc.record({ a: fc.nat(3), b: fc.constantFrom("x", "y") }), {
    maxLength: 8,
  });
  await fc.assert(
    fc.property(items, (all) => {
      const interner = new Interner();
      const filled = (from: readonly object[]) =>
        from.reduce<readonly object[]>((bag, item) => interner.with(bag, item), []);
      expect(filled(all)).toEqual(filled([...all].reverse()));
      expect(filled(all)).toHaveLength(all.length);
    }),
  );
});

test("Interner gives the same name only to equal values", () => {
  const interner = new Interner();
  expect(interner.nameOf({ a: 1, b: 2 })).toBe(interner.nameOf({ b: 2, a: 1 }));
  expect(interner.nameOf({ a: 1 })).not.toBe(interner.nameOf({ a: 2 }));
});
