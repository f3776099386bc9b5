// The compiled (default) engine generates code that looks messages up by rank: their index among
// all possible messages. That code must cope with many messages, and with large ranks.

import { describe, expect, test } from "vitest";
import { check } from "../../../../../checker/check/check.ts";
import { rankTableSource } from "../../../../../checker/engines/compiled/memo/rank-table-source.ts";
import { ids, instance, range, spec, unordered } from "../../../../../specs/language/index.ts";
import { isLarge } from "../../../../large.ts";

describe("rankTableSource", () => {
  test.each([
    ["for small ranks", [2, 5]],
    ["for ranks that are far apart", [2, 5_000_000]],
    ["without entries", []],
  ])("generates a lookup table %s", (_, ranks) => {
    // The source of a table that maps each rank to ten times itself, and any other to -1.
    const table = rankTableSource(
      "table",
      ranks.map((rank) => [rank, String(rank * 10)]),
      "-1",
    );
    const find = new Function("rank", `${table.declared} return ${table.at("rank")};`) as (
      rank: number,
    ) => number;
    for (const rank of ranks) expect(find(rank)).toBe(rank * 10);
    for (const rank of [0, 3, 4_999_999, 5_000_001]) expect(find(rank)).toBe(-1);
  });
});

interface Numbers {
  readonly from: number;
  readonly to: number;
  readonly max: number;
  /** The number of extra actions that consider each message but are never enabled. */
  readonly idle: number;
}
/** One message is in flight. Receiving it sends the next number. */
const relay = ({ from, to, max, idle }: Numbers) => {
  const Node = ids("node", 1);
  const wire = unordered({ between: Node, messages: { Ask: { n: range(0, max) } }, atMost: 1 });
  const [node] = Node.values;
  const neverEnabled = { params: { m: wire.any() }, guard: () => false, effect: () => {} };
  return spec({
    name: "passed",
    state: { wire },
    init: { wire: [{ type: "Ask", from: node, to: node, n: from }] },
    actions: {
      pass: {
        params: { m: wire.any() },
        guard: (_, { m }) => m.n < to,
        effect: (s, { m }) => {
          s.wire.consume(m);
          s.wire.send({ ...m, n: m.n + 1 });
        },
      },
      ...Object.fromEntries(Array.from({ length: idle }, (_, i) => [`idle${i}`, neverEnabled])),
    },
  });
};

const tooMany: [string, Numbers] = [
  "too many for one function",
  { from: 0, to: 17_000, max: 17_000, idle: 9 },
];

test.each<[string, Numbers]>([
  [
    "ranks above the limit on arguments of a call",
    { from: 70_000, to: 72_000, max: 99_999, idle: 3 },
  ],
  ["large ranks that one action receives", { from: 70_000, to: 72_000, max: 99_999, idle: 0 }],
  ...(isLarge ? [tooMany] : []),
])("a search visits every message number: %s", async (_, numbers) => {
  const result = await check(instance(relay, numbers, { deadlockAllowed: "the last has come" }));
  expect(result).toMatchObject({ verdict: "verified", states: numbers.to - numbers.from + 1 });
});
