import { expect, test } from "vitest";
import { check } from "../../../checker/check/check.ts";
import { narrow } from "../../../specs/transactions/commit-wait.instances.ts";

test("an interval that is too narrow breaks external consistency", async () => {
  const { verdict, violations } = await check(narrow, { properties: ["externalConsistency"] });
  expect(verdict).toBe("violated");
  expect(violations[0].steps.slice(1).map(({ action }) => action)).toEqual([
    "begin",
    "timePasses",
    "timePasses",
    "timePasses",
    "commit",
    "begin",
  ]);
});
