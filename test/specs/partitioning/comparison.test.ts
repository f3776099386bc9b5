// Compares ways to divide 10,000 keys among four nodes. `moved` counts the keys that move when a
// fifth node joins, `asked` the nodes that a range query contacts, and `hottest` the most of 1,000
// new consecutive keys that go to one node.
import { expect, test } from "vitest";
import { addNode } from "../../../specs/partitioning/hash-partitioning/slots.ts";
import { compare, KEYS, NODES } from "./comparison.ts";

const results = Object.fromEntries(compare().map(({ way, ...measured }) => [way, measured]));
const fairShare = KEYS / (NODES + 1);

test("a fifth node moves 80% of keys under mod N, and 50% under equal hash ranges", () => {
  expect(results["hash mod N"].moved / KEYS).toBeCloseTo(0.8, 1);
  expect(results["N equal ranges of the hash"].moved / KEYS).toBeCloseTo(0.5, 1);
});

test("a slot table and a ring with many tokens move about the new node's fair share", () => {
  for (const way of ["1,024 slots of the hash", "ring, 100 tokens per node"])
    expect(Math.abs(results[way].moved - fairShare)).toBeLessThan(fairShare / 4);
});

test("ranges of the key keep successive keys together, including the newest", () => {
  expect(results["ranges of the key"]).toMatchObject({ asked: 1, hottest: 1_000 });
  expect(results["hash mod N"]).toMatchObject({ asked: NODES });
});

test("a new node gets its share of the slots, and no other slot moves", () => {
  const table = ["a", "a", "a", "a", "b", "b", "b", "b", "b"];
  const after = addNode(table, "c");
  expect(after.filter((owner) => owner === "c")).toHaveLength(3);
  expect(after.every((owner, slot) => owner === "c" || owner === table[slot])).toBe(true);
  expect(after.filter((owner) => owner === "a")).toHaveLength(3);
});
