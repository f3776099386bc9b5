import fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  gCounter,
  lwwRegister,
  orSet,
  pnCounter,
  sequence,
} from "../../../../impl/entries/crdt.ts";
import { broken, laws } from "./replicated.ts";
import { counter, growing, register, set, text } from "./types.ts";

const all = {
  growing: laws(growing),
  counter: laws(counter),
  register: laws(register),
  set: laws(set),
  text: laws(text),
};

describe.each(Object.entries(all))("%s", (_, laws) => {
  test.each(Object.entries(laws))("%s", (_, law) => {
    fc.assert(law as fc.IProperty<unknown>);
  });
});

describe("a mistake is found", () => {
  test("counts are added up", () => {
    const merge: typeof growing.merge = (one, other) =>
      Object.entries(other).reduce((sum, [by, count]) => gCounter.increment(sum, by, count), one);
    expect(broken({ ...growing, merge })).toContain("merging is idempotent");
  });

  test("the state that arrives replaces the register", () => {
    expect(broken({ ...register, merge: (_, other) => other })).toContain("merging is commutative");
  });

  test("a set forgets what was removed", () => {
    const merge: typeof set.merge = (one, other) => ({
      ...set.merge(one, other),
      elements: { ...one.elements, ...other.elements },
    });
    expect(broken({ ...set, merge })).toContain("a state shows what it has seen");
  });

  test("a text takes items in the order in which they arrive", () => {
    const merge: typeof text.merge = (one, other) => [
      ...one,
      ...other.filter(({ id }) => !one.some((item) => `${item.id}` === `${id}`)),
    ];
    expect(broken({ ...text, merge })).toContain("merging is commutative");
  });
});

test("texts that two people edit at once keep both edits together", () => {
  const start = sequence.insert<string>(sequence.empty, "a", 0, "Hello!");
  const one = sequence.insert(start, "a", 5, " world");
  const other = sequence.insert(sequence.remove(start, 0), "b", 0, "J");
  expect(sequence.value(sequence.merge(one, other)).join("")).toBe("Jello world!");
});

test("a long text is merged", () => {
  const long = sequence.insert<string>(sequence.empty, "a", 0, "x".repeat(20_000));
  expect(sequence.value(sequence.merge(long, sequence.empty))).toHaveLength(20_000);
});

test.each([
  ["no name", () => gCounter.increment({}, ""), "the replica name is"],
  [
    "a negative increment",
    () => pnCounter.increment(pnCounter.empty, "a", -1),
    "the increment must be a non-negative integer, but it is -1",
  ],
  [
    "a count that is not exact",
    () => gCounter.increment({ a: Number.MAX_SAFE_INTEGER }, "a"),
    "the count of a would exceed",
  ],
  [
    "a value that JSON cannot hold",
    () => lwwRegister.set(lwwRegister.create<unknown>(1), "a", undefined),
    "is undefined",
  ],
  [
    "a time that is none",
    () => lwwRegister.set(lwwRegister.create(1), "a", 2, Number.NaN),
    "the time must be in milliseconds, as from Date\\.now\\(\\), but it is NaN",
  ],
  [
    "an element that is no text",
    () => orSet.add(orSet.empty, "a", 1 as never),
    "elements must be strings, such as ids, but one is 1",
  ],
  [
    "an index beyond the end",
    () => sequence.insert<string>(sequence.empty, "a", 1, "x"),
    "the index must be an integer from 0 to 0, but it is 1",
  ],
  [
    "more than there is",
    () => sequence.remove(sequence.empty, 0, 1),
    "the count must be an integer from 0 to 0, but it is 1",
  ],
  [
    "half a state",
    () => sequence.merge([{ id: [2, "a"], after: [1, "a"], value: "x" }], []),
    "Merge only complete states",
  ],
])("refuses %s", (_, act, message) => {
  expect(act).toThrow(new RegExp(message));
});
