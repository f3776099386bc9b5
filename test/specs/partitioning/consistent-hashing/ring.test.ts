// Tests consistent hashing. A token is a node's position on the ring. Nodes are single letters, so
// "ABCD" is a list of nodes, and "ABCDAA" the owners of the six `KEYS`.
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  isInArc,
  ownerOf,
  replicasOf,
  ringOf,
} from "../../../../specs/partitioning/consistent-hashing/ring.ts";

const KEYS = [30, 90, 150, 210, 330, 10];
const tokens = { A: [45], B: [120], C: [200], D: [310], E: [170] };
/** Each node gets two more tokens, 120 and 240 degrees further on. */
const virtual = Object.fromEntries(
  Object.entries(tokens).map(([node, [at]]) => [node, [at, (at + 120) % 360, (at + 240) % 360]]),
);

describe("a ring of 360 degrees with A at 45, B at 120, C at 200 and D at 310", () => {
  const cases = {
    "with these four nodes": { positions: tokens, nodes: "ABCD", owners: "ABCDAA" },
    "with E at 170": { positions: tokens, nodes: "ABCDE", owners: "ABEDAA" },
    "without B": { positions: tokens, nodes: "ACD", owners: "ACCDAA" },
    "without B, with E": { positions: tokens, nodes: "ACDE", owners: "AEEDAA" },
    "with three tokens for each node": { positions: virtual, nodes: "ABCD", owners: "ABABBA" },
    "with three tokens for each node, and without B": {
      positions: virtual,
      nodes: "ACD",
      owners: "AAAAAA",
    },
  };

  test.each(Object.entries(cases))(
    "assigns keys to the next node clockwise, %s",
    (_, { positions, nodes, owners }) => {
      const ring = ringOf(positions, nodes);
      expect(KEYS.map((key) => ownerOf(ring, key)).join("")).toBe(owners);
    },
  );

  test("places replicas on the next distinct nodes clockwise", () => {
    // Three replicas of the key at 330 wrap around to the start of the ring.
    expect(replicasOf(ringOf(tokens, "ABCD"), 330, 3)).toEqual(["A", "B", "C"]);

    // Two replicas of the key at 5 skip A's second token.
    expect(replicasOf(ringOf({ A: [10, 20], B: [30] }, "AB"), 5, 2)).toEqual(["A", "B"]);

    // Two nodes can hold only two of three replicas.
    expect(replicasOf(ringOf(tokens, "AB"), 330, 3)).toEqual(["A", "B"]);
  });

  test("assigns a key at a token's exact position to that token's node", () => {
    const ring = ringOf(tokens, "ABCD");
    expect([45, 46, 310, 311, 0].map((key) => ownerOf(ring, key)).join("")).toBe("ABDAA");
  });

  test("ownerOf throws for an empty ring", () => {
    expect(() => ownerOf([], 1)).toThrow("the ring has no nodes");
  });
});

test("a join moves only the keys in the arcs before the new node's tokens, and only to that node", () => {
  const position = fc.nat(359);
  const distinctPositions = fc.uniqueArray(position, { minLength: 6, maxLength: 24 });
  fc.assert(
    fc.property(distinctPositions, position, (positions, key) => {
      // Deal the positions to the nodes in turn. C is the node that joins.
      const nodes = ["A", "B", "C"];
      const tokensByNode = Object.fromEntries(
        nodes.map((node, i) => [node, positions.filter((_, turn) => turn % nodes.length === i)]),
      );
      const before = ringOf(tokensByNode, ["A", "B"]);
      const after = ringOf(tokensByNode, nodes);

      const newOwner = ownerOf(after, key);
      const isInNewArc = after.some((token) => token.node === "C" && isInArc(after, token, key));
      expect(newOwner === "C").toBe(isInNewArc);
      expect([ownerOf(before, key), "C"]).toContain(newOwner);
    }),
  );
});
