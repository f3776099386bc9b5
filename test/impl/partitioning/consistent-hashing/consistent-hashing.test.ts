import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { hashRing } from "../../../../impl/partitioning/consistent-hashing/consistent-hashing.ts";
import { rangeTable } from "../../../../impl/partitioning/range-partitioning/range-table.ts";
import { replicasOf, ringOf } from "../../../../specs/partitioning/consistent-hashing/ring.ts";

const names = fc.uniqueArray(fc.constantFrom("a", "b", "c", "d", "e"), { minLength: 1 });
const keys = Array.from({ length: 3_000 }, (_, i) => `key-${i}`);
const ring = hashRing(["a", "b", "c", "d"]);

test("hashRing chooses the same replicas as the spec", () => {
  // A predictable hash. A key is its own position, and virtual nodes such as "a#0" get distinct
  // positions between 3,500 and 4,100, so the test does not depend on how ties are broken.
  const position = (text: string) => {
    const [name, virtualNode] = text.split("#");
    if (virtualNode === undefined) return Number(text);
    return name.charCodeAt(0) * 37 + Number(virtualNode) * 101;
  };
  const positionsOf = (node: string) => [0, 1, 2].map((i) => position(`${node}#${i}`));
  const positions = Object.fromEntries(
    ["a", "b", "c", "d", "e"].map((node) => [node, positionsOf(node)]),
  );
  expect(new Set(Object.values(positions).flat()).size).toBe(15);

  const anyKey = fc.integer({ min: 3_500, max: 4_100 });
  const anyReplicaCount = fc.integer({ min: 1, max: 6 });
  fc.assert(
    fc.property(names, anyKey, anyReplicaCount, (nodes, key, count) => {
      const actualRing = hashRing(nodes, { virtualNodes: 3, hash: position });
      const expected = replicasOf(ringOf(positions, nodes), key, count);
      expect(actualRing.replicasOf(String(key), count)).toEqual(expected);
    }),
  );
});

test("when a node joins, keys move only to it, and about its share of them", () => {
  const after = ring.with("e");
  const moved = keys.filter((key) => after.ownerOf(key) !== ring.ownerOf(key));
  expect(new Set(moved.map((key) => after.ownerOf(key)))).toEqual(new Set(["e"]));

  // An exact share would be a fifth.
  expect(moved.length).toBeGreaterThan(keys.length / 10);
  expect(moved.length).toBeLessThan(keys.length / 3);
});

test("when a node leaves, its keys go to their next replicas", () => {
  const after = ring.without("b");
  for (const key of keys)
    expect(after.ownerOf(key)).toBe(ring.replicasOf(key, 2).find((node) => node !== "b"));
});

test("each node has its share of the keys, and the order of the nodes does not matter", () => {
  const other = hashRing(["d", "b", "c", "a", "a"]);
  const owners = keys.map((key) => ring.ownerOf(key));
  expect(keys.map((key) => other.ownerOf(key))).toEqual(owners);

  // Each of the four nodes has more than half of an exact share.
  for (const node of ring.nodes) {
    expect(owners.filter((owner) => owner === node).length).toBeGreaterThan(keys.length / 8);
  }
});

describe("hashRing rejects", () => {
  test.each([
    ["a ring without nodes", () => hashRing([]).ownerOf("x"), "the ring has no nodes"],
    [
      "no virtual nodes",
      () => hashRing(["a"], { virtualNodes: 0 }),
      "the number of virtual nodes must be a positive integer, got 0",
    ],
    [
      "half a replica",
      () => ring.replicasOf("x", 0.5),
      "the number of replicas must be a positive integer, got 0.5",
    ],
    ["a move to no nodes", () => ring.movesTo(hashRing([])), "the new ring has no nodes"],
    [
      "a move to another hash function",
      () => ring.movesTo(hashRing(["a"], { hash: () => 1 })),
      "different hash functions",
    ],
    ["a string instead of a list of nodes", () => hashRing("abc"), "expected a list of node names"],
  ])("%s", (_, act, message) => {
    expect(act).toThrow(message);
  });
});

test("a ring rejects a list as a node, and keys that would all have one hash", () => {
  const ring = hashRing(["a", "b"]);
  for (const change of [ring.with, ring.without])
    for (const list of [["a", "d"], new Set(["a"])])
      expect(() => change(list as never)).toThrow("Spread a list");
  expect(() => ring.with(undefined as never)).toThrow("name of a node");
  for (const find of [ring.ownerOf, ring.positionOf])
    for (const key of [undefined, null, { id: 1 }, Promise.resolve("k")])
      expect(() => find(key as never)).toThrow("expected a key");
  expect(ring.positionOf(42 as never)).toBe(ring.positionOf("42"));
});

test("a range table does not take a missing key for one of its first range", () => {
  const table = [{ from: "", owner: 0, epoch: 0 }];
  expect(() => rangeTable.move(table, undefined as never, 1)).toThrow("expected a key");
});

test.each([undefined, null, Number.NaN, "1f", 7n])("a ring rejects the hash %s", (position) => {
  const hash = (text: string) => (text.startsWith("a#") ? 1 : (position as number));
  expect(() => hashRing(["a", "b"], { hash })).toThrow('hash("b#0") returned');
  expect(() => hashRing(["a"], { hash }).ownerOf("key")).toThrow('hash("key") returned');
});
