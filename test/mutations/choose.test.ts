import { expect, test } from "vitest";
import { applyMutation, chooseMutations, listMutations, orderTests } from "./choose.ts";

const SOURCE = `type One = 1 | true; // a < b
if ((a) < b && c !== "x < 1")
  stop(true);
const n = a ?? 9;
`;

test("each comparison, boolean operator, constant and statement gets a mutation, but no type or text", () => {
  const mutations = listMutations("a.ts", SOURCE);
  expect(mutations.map(({ line, after }) => `${line}: ${after}`)).toEqual([
    '2: if ((a) < b || c !== "x < 1")',
    '2: if ((a) <= b && c !== "x < 1")',
    '2: if ((a) < b && c === "x < 1")',
    "3: {}",
    "3: stop(false);",
    "4: const n = a ?? 10;",
  ]);
  for (const mutation of mutations)
    expect(applyMutation(SOURCE, mutation)).toBe(SOURCE.replace(mutation.before, mutation.after));
});

test("a seed chooses the same distinct mutations after their lines have moved, and another seed others", () => {
  const choose = (text: string, seed: number) =>
    chooseMutations(listMutations("a.ts", text), seed, 10).map(({ id }) => id);
  const text = SOURCE.replace(/^(type|const).*/gm, "").repeat(10);
  expect(new Set(choose(text, 1)).size).toBe(10);
  expect(choose(`// A new line.\n${text}`, 1)).toEqual(choose(text, 1));
  expect(choose(text, 2)).not.toEqual(choose(text, 1));
});

test("a file's own tests run first, then those of the nearest folder, and then all others", () => {
  const batches = [
    ["test/impl/a/log.test.ts", "test/impl/a/log.ci.test.ts"],
    ["test/impl/a/logs.test.ts"],
    ["test/impl/a/b/c.ci.test.ts"],
    ["test/impl/ab.test.ts"],
    ["test/checker/d.ci.test.ts"],
  ];
  expect(orderTests("impl/a/log.ts", batches.toReversed().flat())).toEqual(batches);
  expect(orderTests("impl/a/untested/e.ts", batches.flat())[0]).toEqual([
    "test/impl/a/log.test.ts",
    "test/impl/a/logs.test.ts",
  ]);
});
