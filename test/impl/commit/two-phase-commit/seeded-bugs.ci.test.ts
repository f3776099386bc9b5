import { expect, test } from "vitest";
import { commitRules } from "../../../../impl/commit/two-phase-commit/rules.ts";
import { testRowsDetectBugs } from "../../kit/seeded-rules.ts";
import { bugs, withRules } from "./bugs.ts";
import { table } from "./conformance-table.ts";

testRowsDetectBugs(table, bugs, (rules) => withRules(table.protocol, rules));

test("every rule has a seeded bug", () => {
  const seeded = new Set(Object.values(bugs).flatMap(({ rules }) => Object.keys(rules)));
  expect([...seeded].sort()).toEqual(Object.keys(commitRules).sort());
});
