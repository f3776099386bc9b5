import { expect, test } from "vitest";
import { matches, nodesFor, rowsRead } from "../../../specs/partitioning/table-key.ts";
import { keys, load, newest, posts, queries } from "./posts.ts";

const names = Object.keys(keys) as (keyof typeof keys)[];

test.each([
  ["one post", [4, 1, 4], [1_000, 1, 1_000]],
  ["a user's posts of the last day", [1, 4, 1], [100, 1_000, 2]],
  ["all posts of the last day", [1, 4, 4], [100, 1_000, 1_000]],
] as const)("%s: nodes asked by each key, and rows read", (name, nodes, rows) => {
  const query = queries[name];
  expect(names.map((key) => nodesFor(keys[key], query).length)).toEqual(nodes);
  expect(names.map((key) => rowsRead(keys[key], query, posts).length)).toEqual(rows);
});

test("what a query asks for is where it looks", () => {
  for (const query of Object.values(queries)) {
    const wanted = posts.filter((row) => matches(query, row));
    expect(wanted).not.toEqual([]);
    for (const key of names)
      expect(rowsRead(keys[key], query, posts)).toEqual(expect.arrayContaining(wanted));
  }
});

test("the load of each node, of all posts and of the newest: by time, the newest all go to one", () => {
  expect(names.map((key) => load(keys[key], posts))).toEqual([
    [250, 250, 250, 250],
    [232, 286, 236, 246],
    [360, 220, 140, 280],
  ]);
  expect(names.map((key) => load(keys[key], newest))).toEqual([
    [0, 0, 0, 100],
    [27, 25, 21, 27],
    [36, 22, 14, 28],
  ]);
});
