// `meetsListSpecification(edits, views)` says whether the replicas of a shared text behaved
// correctly: each edit took effect at its position, and all replicas agree on one order of the
// characters. Edits are numbered from 1.
import { expect, test } from "vitest";
import { check } from "../../checker/check/check.ts";
import { type ListEdit, meetsListSpecification } from "../../specs/histories/list-specification.ts";
import { instance } from "../../specs/language/index.ts";
import { type Character, sequenceType } from "../../specs/replication/crdts/crdt-sequence.ts";
import { type Sizes, stateBased } from "../../specs/replication/crdts/state-based.ts";

// The text that a replica shows after it has seen the edits with these numbers.
const view = (text: string, seen: number[]) => ({ elements: [...text], seen });
// An edit at `index`, with the text after it. Its own number is the highest in `seen`.
const edit =
  (kind: ListEdit["kind"]) =>
  (index: number, text: string, seen: number[]): ListEdit => ({
    ...view(text, seen),
    number: Math.max(...seen),
    kind,
    position: () => index,
  });
const insert = edit("insert");
const remove = edit("delete");

test("concurrent insertions may have either order, but all replicas must show the same one", () => {
  const edits = [insert(0, "a", [1]), insert(0, "b", [2])];
  expect(meetsListSpecification(edits, [view("ab", [1, 2]), view("ab", [1, 2])])).toBe(true);
  expect(meetsListSpecification(edits, [view("ba", [1, 2]), view("ba", [1, 2])])).toBe(true);
  expect(meetsListSpecification(edits, [view("ab", [1, 2]), view("ba", [1, 2])])).toBe(false);
});

test("a deleted element still orders its neighbors", () => {
  const edits = [
    insert(0, "x", [1]),
    insert(0, "ax", [1, 2]),
    insert(1, "xb", [1, 3]),
    remove(0, "", [1, 4]),
  ];
  expect(meetsListSpecification(edits, [view("ab", [1, 2, 3, 4])])).toBe(true);
  expect(meetsListSpecification(edits, [view("ba", [1, 2, 3, 4])])).toBe(false);
});

test("a deletion removes exactly the element at its position", () => {
  const edits = [insert(0, "a", [1]), insert(1, "ab", [1, 2])];
  const results = ["b", "a", "ab", ""].map((text) =>
    meetsListSpecification([...edits, remove(0, text, [1, 2, 3])], []),
  );
  expect(results).toEqual([true, false, false, false]);
});

test.each(["", "aa", "ab"])("after one insertion of a, a replica cannot show %j", (text) => {
  expect(meetsListSpecification([insert(0, "a", [1])], [view(text, [1])])).toBe(false);
});

// RGA (replicated growable array) is the algorithm of the sequence CRDT.
test("an RGA that sorts its characters by time is not verified", async () => {
  const sortByTime = (text: Character[]) => text.sort((a, b) => a.time - b.time || a.by - b.by);
  const unordered = (sizes: Sizes) => {
    const rga = sequenceType(sizes);
    return stateBased("unordered", sizes, {
      ...rga,
      update: (text, does, dot) => sortByTime(rga.update(text, does, dot)),
      merge: (one, other) => sortByTime(rga.merge(one, other)),
    });
  };
  const { verdict, violations } = await check(instance(unordered, { replicas: 2, updates: 2 }));
  expect([verdict, violations[0].property]).toEqual(["violated", "validExecution"]);
});
