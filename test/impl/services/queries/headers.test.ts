import { expect, onTestFinished, test, vi } from "vitest";
import { matchHeaders } from "../../../../impl/services/queries/headers.ts";
import type { Table } from "../../../../impl/services/queries/table.ts";
import { HOSTILE, UNESCAPED } from "../../../support/hostile-text.ts";

test("the warning of a skipped column escapes the name of its file", () => {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const table = {
    name: "people",
    columns: ["id"],
    key: ["id"],
    typeOf: { id: "integer" },
    headers: {},
  };
  matchHeaders(table as unknown as Table, ["id", "age"], `people${HOSTILE}.csv`);
  const [[message]] = warn.mock.calls;
  expect(message).toContain("people\\u001b[31m");
  expect(message).not.toMatch(UNESCAPED);
});
