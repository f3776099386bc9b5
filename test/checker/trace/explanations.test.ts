import { expect, test } from "vitest";
import { check } from "../../../checker/check/check.ts";
import { resultText } from "../../../checker/report/result-text.ts";
import { collectExplanations } from "../../../checker/trace/explain/explain-violation.ts";
import { explain, ids, instance, listOf, spec } from "../../../specs/language/index.ts";

const Node = ids("node", 2);

test("a property that a helper explains says so below because", async () => {
  let asked = 0;
  const isFirst = (joined: readonly (typeof Node.values)[number][]) => {
    const stranger = joined.find((n) => n !== Node.values[0]);
    if (stranger !== undefined) {
      explain(() => {
        asked++;
        return `${Node.nameOf(stranger)} joined\nwithout leave`;
      });
    }
    return stranger === undefined;
  };
  const joining = instance(
    () =>
      spec({
        name: "joining",
        state: { joined: listOf(Node, { atMost: 2 }) },
        init: { joined: [] },
        actions: {
          join: {
            params: { n: Node },
            guard: (s) => s.joined.length < 2,
            effect: (s, { n }) => void s.joined.push(n),
          },
        },
        invariants: { onlyFirst: (s) => isFirst(s.joined) },
        terminal: (s) => s.joined.length === 2,
      }),
    {},
  );
  const result = await check(joining, { keepGoing: true });
  expect(result.violations[0].why?.explanations).toEqual(["node2 joined\nwithout leave"]);
  expect(resultText(result)).toContain("    because\n      node2 joined\n      without leave\n");
  // Not once while states were searched.
  expect(asked).toBe(1);
});

test("reasons are told once, without those that were given while one was found", () => {
  const holds = () => {
    explain(() => {
      explain(() => "inner");
      return "outer";
    });
    explain(() => "outer");
    explain(() => "second");
    throw new Error("later");
  };
  expect(collectExplanations(holds)).toEqual(["outer", "second"]);
});

test("a reason that cannot be given says why", () => {
  const explaining = () =>
    explain(() => {
      throw new TypeError("no such key");
    });
  expect(collectExplanations(explaining)).toEqual(["explain threw TypeError: no such key"]);
});
