// Loads the rows of a table from its declaration, a CSV file or a JSON file.
import { resolve } from "node:path";
import { formatCopyRow, parseCsv } from "./csv.ts";
import { QueryError } from "./query-error.ts";
import { GLOBAL_SCHEMA, quoteName, quoteNames, type Sql } from "./sites.ts";
import type { Table } from "./table.ts";
import { readJsonFile, readTextFile } from "./text-file.ts";
import { createValueReader, type ValueReader } from "./values.ts";

/** Must run inside a transaction. Files are found from `folder`. */
export const loadRows = async (sql: Sql, table: Table, folder: string): Promise<void> => {
  const { rows = [], dateOrder } = table;
  const readValue = await createValueReader(sql, table);
  const { rows: settings } = await sql.query<{ style: string }>(
    "select current_setting('datestyle') as style",
  );
  const setDateStyle = (style: string) =>
    sql.query("select set_config('datestyle', $1, true)", [style]);
  await setDateStyle(dateOrder ?? "MDY");
  if (typeof rows !== "string") await loadObjects(sql, table, rows, table.name, readValue);
  else if (/\.json$/i.test(rows))
    await loadObjects(sql, table, await readJsonFile(resolve(folder, rows)), rows, readValue);
  else await loadCsv(sql, table, await readTextFile(resolve(folder, rows)), rows, readValue);
  await setDateStyle(settings[0].style);
};

/** The column that a header or a key names, in any letter case. */
const findColumn = ({ columns }: Table, name: string): string | undefined =>
  columns.find((column) => column === name.trim().toLowerCase());

const loadCsv = async (
  sql: Sql,
  table: Table,
  text: string,
  file: string,
  readValue: ValueReader,
): Promise<void> => {
  const records = parseCsv(text, file);
  const header = records.next();
  if (header.done)
    throw new QueryError(
      `${file} is empty. Its first line must name the columns: ${table.columns}`,
    );
  // Spreadsheets save empty columns after the last one.
  const names = header.value.fields.slice(
    0,
    header.value.fields.findLastIndex((name) => name?.trim()) + 1,
  );
  const columns = names.map((name) => {
    const column = findColumn(table, name ?? "");
    if (column !== undefined) return column;
    throw new QueryError(
      `${file} has a column ${name ?? "without a name"}, which ${table.name} does not have; it has ${table.columns}`,
    );
  });
  const lines: number[] = [];
  const rows: string[] = [];
  for (const { line, fields } of records) {
    const place = `${file}, line ${line}`;
    if (
      fields.length < columns.length ||
      fields.slice(columns.length).some((field) => field?.trim())
    )
      throw new QueryError(
        `${place} has ${fields.length} values, but the header has ${columns.length} columns`,
      );
    lines.push(line);
    rows.push(
      formatCopyRow(columns.map((column, i) => fields[i] && readValue(fields[i], column, place))),
    );
  }
  try {
    const blob = new Blob([rows.join("")]);
    if (blob.size > 0)
      await sql.query(
        `copy ${quoteName(table.name)} (${quoteNames(columns)}) from '/dev/blob'`,
        [],
        {
          blob,
        },
      );
  } catch (cause) {
    const { message, where = "" } = cause as Error & { readonly where?: string };
    const [, row, column = ""] = /, line (\d+)(, column \w+)?/.exec(where) ?? [];
    const place = row === undefined ? file : `${file}, line ${lines[Number(row) - 1]}${column}`;
    throw new QueryError(`${place}: ${message}`, { cause });
  }
};

const loadObjects = async (
  sql: Sql,
  table: Table,
  objects: unknown,
  source: string,
  readValue: ValueReader,
): Promise<void> => {
  if (!Array.isArray(objects)) throw new QueryError(`${source} is not a JSON array of objects`);
  const rows = objects.map((object: unknown, i) => {
    const place = `row ${i + 1} of ${source}`;
    if (typeof object !== "object" || object === null || Array.isArray(object))
      throw new QueryError(`${place} is not an object`);
    const row = new Map<string, unknown>();
    for (const [name, value] of Object.entries(object)) {
      const column = findColumn(table, name);
      if (column === undefined)
        throw new QueryError(`${place} has a column ${name}; the table has ${table.columns}`);
      if (row.has(column)) throw new QueryError(`${place} has the column ${column} twice`);
      row.set(column, readValue(value, column, place));
    }
    return Object.fromEntries(row);
  });
  const name = quoteName(table.name);
  // The schema is needed for a table that has the name of a built-in type.
  await sql.query(
    `insert into ${name} select * from json_populate_recordset(null::"${GLOBAL_SCHEMA}".${name}, $1::text::json)`,
    [JSON.stringify(rows)],
  );
};
