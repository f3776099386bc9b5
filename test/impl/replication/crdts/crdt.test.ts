// Tests the state-based CRDTs. `laws(type)` returns fast-check properties over random updates and
// merges, such as that merging is commutative and idempotent. In the calls, "a" and "b" name
// replicas.
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  gCounter,
  lwwRegister,
  orSet,
  pnCounter,
  sequence,
} from "../../../../impl/entries/crdt.ts";
import { laws, listBrokenLaws } from "./laws.ts";
import { counter, growOnlyCounter, register, set, text } from "./types.ts";

const lawsByType = {
  growOnlyCounter: laws(growOnlyCounter),
  counter: laws(counter),
  register: laws(register),
  set: laws(set),
  text: laws(text),
};

describe.each(Object.entries(lawsByType))("the state-based %s", (_, laws) => {
  test.each(Object.entries(laws))("%s", (_, law) => {
    fc.assert(law as fc.IProperty<unknown>);
  });
});

describe("the laws detect a merge that", () => {
  test("adds up the counts", () => {
    const merge: typeof growOnlyCounter.merge = (left, right) =>
      Object.entries(right).reduce((sum, [by, count]) => gCounter.increment(sum, by, count), left);
    expect(listBrokenLaws({ ...growOnlyCounter, merge })).toContain("merging is idempotent");
  });

  test("replaces the register with the received state", () => {
    expect(listBrokenLaws({ ...register, merge: (_, right) => right })).toContain(
      "merging is commutative",
    );
  });

  test("brings back removed elements", () => {
    const merge: typeof set.merge = (left, right) => ({
      ...set.merge(left, right),
      elements: { ...left.elements, ...right.elements },
    });
    expect(listBrokenLaws({ ...set, merge })).toContain(
      "a state reflects the updates that it has seen",
    );
  });

  test("orders the items of a text by arrival", () => {
    const merge: typeof text.merge = (left, right) => [
      ...left,
      ...right.filter(({ id }) => !left.some((item) => `${item.id}` === `${id}`)),
    ];
    expect(listBrokenLaws({ ...text, merge })).toContain("merging is commutative");
  });
});

test("sequence.merge keeps both of two concurrent edits", () => {
  const start = sequence.insert<string>(sequence.empty, "a", 0, "Hello!");
  const left = sequence.insert(start, "a", 5, " world");
  const right = sequence.insert(sequence.remove(start, 0), "b", 0, "J");
  expect(sequence.value(sequence.merge(left, right)).join("")).toBe("Jello world!");
});

test("sequence.merge handles a text of 20,000 characters", () => {
  const long = sequence.insert<string>(sequence.empty, "a", 0, "x".repeat(20_000));
  expect(sequence.value(sequence.merge(long, sequence.empty))).toHaveLength(20_000);
});

test.each([
  ["an empty replica name", () => gCounter.increment({}, ""), "the replica name is"],
  [
    "a negative increment",
    () => pnCounter.increment(pnCounter.empty, "a", -1),
    "the increment must be a non-negative integer, but it is -1",
  ],
  [
    "a count that would overflow",
    () => gCounter.increment({ a: Number.MAX_SAFE_INTEGER }, "a"),
    "the count of a would exceed",
  ],
  [
    "a value that JSON cannot hold",
    () => lwwRegister.set(lwwRegister.create<unknown>(1), "a", undefined),
    "is undefined",
  ],
  [
    "NaN as a time",
    () => lwwRegister.set(lwwRegister.create(1), "a", 2, Number.NaN),
    "the time must be in milliseconds, as from Date\\.now\\(\\), but it is NaN",
  ],
  [
    "an element that is not a string",
    () => orSet.add(orSet.empty, "a", 1 as never),
    "elements must be strings, such as ids, but one is 1",
  ],
  [
    "an index beyond the end",
    () => sequence.insert<string>(sequence.empty, "a", 1, "x"),
    "the index must be an integer from 0 to 0, but it is 1",
  ],
  [
    "a removal beyond the end",
    () => sequence.remove(sequence.empty, 0, 1),
    "the count must be an integer from 0 to 0, but it is 1",
  ],
  [
    "an incomplete state",
    () => sequence.merge([{ id: [2, "a"], after: [1, "a"], value: "x" }], []),
    "Merge only complete states",
  ],
])("the CRDTs reject %s", (_, act, message) => {
  expect(act).toThrow(new RegExp(message));
});
