import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { parseCsv } from "../../../../impl/services/queries/csv.ts";
import { loadRows } from "../../../../impl/services/queries/load-rows.ts";
import type { Table } from "../../../../impl/services/queries/table.ts";
import { createPGlite } from "../../../support/pglite.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";

test("loadRows warns if a CSV file lacks a declared column", async () => {
  const folder = temporaryFolder();
  const database = await createPGlite();
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  onTestFinished(() => database.close());
  await database.exec("create table orders (id int, amount int)");
  const table: Partial<Table> = { name: "orders", columns: ["id", "amount"], rows: "orders.csv" };
  const load = (csv: string) => {
    writeFileSync(join(folder, "orders.csv"), csv);
    return database.transaction((sql) => loadRows(sql, table as Table, folder));
  };
  await load("ID,Amount\n1,\n");
  expect(warn).not.toHaveBeenCalled();
  await load("id\n2\n");
  expect(warn).toHaveBeenCalledWith(expect.stringContaining("orders.csv has no column amount"), {
    code: "QUORATE_MISSING_COLUMN",
  });
});

test("parseCsv accepts a field with six million quotes", () => {
  const [, row] = parseCsv(`a\n"${'""'.repeat(6_000_000)}"`, "a.csv");
  expect(row.fields[0]?.length).toBe(6_000_000);
});
