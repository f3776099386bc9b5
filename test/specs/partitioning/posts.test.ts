// Compares three partition keys for the table in posts.ts: time, hashed id, and hashed user with
// time. Each list of expected values is in that order.
//
// The table has 1,000 posts on four nodes. `load` counts the posts on each node, and `newest` is
// 100 later posts.

import { expect, test } from "vitest";
import { matches, nodesFor, rowsRead } from "../../../specs/partitioning/table-key.ts";
import { keys, load, newest, posts, queries } from "./posts.ts";

const names = Object.keys(keys) as (keyof typeof keys)[];

test.each([
  ["one post", { nodes: [4, 1, 4], rows: [1_000, 1, 1_000] }],
  ["a user's posts of the last day", { nodes: [1, 4, 1], rows: [100, 1_000, 2] }],
  ["all posts of the last day", { nodes: [1, 4, 4], rows: [100, 1_000, 1_000] }],
] as const)(
  "the query for %s touches the expected nodes and rows under each key",
  (name, { nodes, rows }) => {
    const query = queries[name];
    expect(names.map((key) => nodesFor(keys[key], query).length)).toEqual(nodes);
    expect(names.map((key) => rowsRead(keys[key], query, posts).length)).toEqual(rows);
  },
);

test("the rows that a query reads include all rows that match it", () => {
  for (const query of Object.values(queries)) {
    const matching = posts.filter((row) => matches(query, row));
    expect(matching).not.toEqual([]);
    for (const key of names) {
      const read = new Set(rowsRead(keys[key], query, posts));
      expect(matching.filter((row) => !read.has(row))).toEqual([]);
    }
  }
});

test("partitioning by time sends all new posts to one node, while hashing spreads them", () => {
  // A row for each key, and a column for each node. Time balances the existing posts best.
  expect(names.map((key) => load(keys[key], posts))).toEqual([
    [250, 250, 250, 250],
    [232, 286, 236, 246],
    [360, 220, 140, 280],
  ]);

  // But every new post falls into the last range of time.
  expect(names.map((key) => load(keys[key], newest))).toEqual([
    [0, 0, 0, 100],
    [27, 25, 21, 27],
    [36, 22, 14, 28],
  ]);
});
