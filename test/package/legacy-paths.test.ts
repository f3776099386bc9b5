// An earlier release let users import any file of the package. The legacy table keeps those imports
// working: each row has an old import path and the names that it exported. No row or name may be
// added or lost.
import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import { legacyRows } from "./legacy-table.ts";

test("the table holds exactly the paths and names of release 5ddfb9d", () => {
  const names = legacyRows.flatMap(({ path, names }) =>
    names.map(({ name, isType }) => `${path} ${name} ${isType}`),
  );
  expect([legacyRows.length, names.length]).toEqual([699, 3444]);
  // A row may point to another file or use `as`. Its path and its public names never change, so neither does this hash.
  expect(createHash("sha256").update(names.sort().join("\n")).digest("hex")).toBe(
    "f99384b22ec7eaedb184e07962ef10242d25b6c52a264bb91cbfe5150aba689b",
  );
});
