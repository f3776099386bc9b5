// Checks that the tests of the quorum store can fail. The protocol makes its decisions through
// small functions called rules, and each bug in bugs.ts replaces one with a wrong version.
import { expect, test } from "vitest";
import { quorumRules } from "../../../../impl/replication/quorum-store/rules.ts";
import { testRowsDetectBugs } from "../../kit/seeded-rules.ts";
import { bugs, withRules } from "./bugs.ts";
import { table } from "./conformance-table.ts";

// For each bug that names a scenario (row) of the conformance table, tests that this row fails.
testRowsDetectBugs(table, bugs, withRules);

test("every rule has a seeded bug", () => {
  const seeded = new Set(Object.values(bugs).flatMap(({ rules }) => Object.keys(rules)));
  expect([...seeded].sort()).toEqual(Object.keys(quorumRules).sort());
});
