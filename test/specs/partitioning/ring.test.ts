import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { isInArc, ownerOf, replicasOf, ringOf } from "../../../specs/partitioning/ring.ts";

const KEYS = [30, 90, 150, 210, 330, 10];
const places = { A: [45], B: [120], C: [200], D: [310], E: [170] };
/** Each node has two more places, 120 and 240 degrees on. */
const virtual = Object.fromEntries(
  Object.entries(places).map(([node, [at]]) => [node, [at, (at + 120) % 360, (at + 240) % 360]]),
);

describe("a ring of 360 degrees with A at 45, B at 120, C at 200 and D at 310", () => {
  test.each([
    ["as it is", places, "ABCD", "ABCDAA"],
    ["with E at 170", places, "ABCDE", "ABEDAA"],
    ["without B", places, "ACD", "ACCDAA"],
    ["without B, with E", places, "ACDE", "AEEDAA"],
    ["with three places for each node", virtual, "ABCD", "ABABBA"],
    ["with three places for each node, and without B", virtual, "ACD", "AAAAAA"],
  ])("%s", (_, positions, nodes, owners) => {
    const ring = ringOf(positions, nodes);
    expect(KEYS.map((key) => ownerOf(ring, key)).join("")).toBe(owners);
  });

  test("copies go to the next nodes clockwise, never twice to the same", () => {
    expect(replicasOf(ringOf(places, "ABCD"), 330, 3)).toEqual(["A", "B", "C"]);
    expect(replicasOf(ringOf({ A: [10, 20], B: [30] }, "AB"), 5, 2)).toEqual(["A", "B"]);
    expect(replicasOf(ringOf(places, "AB"), 330, 3)).toEqual(["A", "B"]);
  });

  test("a key at a node's own place is that node's, and the next one's past it", () => {
    const ring = ringOf(places, "ABCD");
    expect([45, 46, 310, 311, 0].map((key) => ownerOf(ring, key)).join("")).toBe("ABDAA");
  });

  test("a ring without nodes owns nothing", () => {
    expect(() => ownerOf([], 1)).toThrow("the ring has no nodes");
  });
});

test("on any ring, a key moves only to a node that joins, and only from the arcs before its places", () => {
  const ring = fc.uniqueArray(fc.nat(359), { minLength: 6, maxLength: 24 });
  fc.assert(
    fc.property(ring, fc.nat(359), (positions, key) => {
      const nodes = ["A", "B", "C"];
      const at = Object.fromEntries(
        nodes.map((node, i) => [node, positions.filter((_, p) => p % 3 === i)]),
      );
      const after = ringOf(at, nodes);
      const [before, now] = [ownerOf(ringOf(at, ["A", "B"]), key), ownerOf(after, key)];
      expect(now === "C").toBe(
        after.some((token) => token.node === "C" && isInArc(after, token, key)),
      );
      expect([before, "C"]).toContain(now);
    }),
  );
});
