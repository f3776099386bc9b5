// A golden table whose rows take too long to compute them all every night.
import { expectGolden } from "../golden.ts";
import { sampleEvenly } from "../support/sample-evenly.ts";

/** Selects tonight's rows, in their order. Writing the golden file takes all of them. */
export const sampleRows = <T>(rows: readonly T[], count: number): readonly T[] => {
  if (process.env.UPDATE_GOLDEN) return rows;
  const selected = sampleEvenly(rows, count);
  return rows.filter((row) => selected.includes(row));
};

/** The width of a column depends on which rows the table has. */
const listUnpaddedLines = (table: string): string[] => table.replace(/ {2,}/g, "  ").split("\n");

/** Expects that the golden file has each line of the table, in the same order. */
export const expectGoldenRows = (name: string, table: string): void => {
  const lines = new Set(listUnpaddedLines(table));
  expectGolden(name, table, (text) =>
    listUnpaddedLines(text)
      .filter((line) => lines.has(line))
      .join("\n"),
  );
};
