import { expect, test } from "vitest";
import { parseCsv } from "../../../../impl/services/queries/csv.ts";

test("parseCsv accepts a field with six million quotes", () => {
  const [, row] = parseCsv(`a\n"${'""'.repeat(6_000_000)}"`, "a.csv");
  expect(row.fields[0]?.length).toBe(6_000_000);
});
