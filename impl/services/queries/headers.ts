// Matches the headers of a file, such as `Order ID`, with the columns of its table.
import { escapeControlCharacters } from "../../../specs/language/text/escape-text.ts";
import type { Field } from "./csv.ts";
import { QueryError } from "./query-error.ts";
import type { Table } from "./table.ts";

/** Turns `Order ID` into `order_id`, `Année` into `annee`, and `2024` into `_2024`. */
const toColumnName = (header: string): string =>
  header
    .normalize("NFKD")
    .replace(/\p{M}/gu, "")
    .toLowerCase()
    .split(/[^\p{L}\p{N}_]+/u)
    .filter(Boolean)
    .join("_")
    .replace(/^\d/, "_$&");

/** Returns the column that a CSV header or a JSON key names. */
export const findColumn = (
  { columns, headers = {} }: Table,
  header: string,
): string | undefined => {
  const text = header.trim().normalize();
  const assigned = Object.keys(headers).find(
    (column) => headers[column].trim().normalize() === text,
  );
  if (assigned !== undefined) return assigned;
  const name = columns.includes(text) ? text : toColumnName(text);
  return columns.includes(name) && !Object.hasOwn(headers, name) ? name : undefined;
};

/** Returns the index of each column among the headers. Warns of skipped and of missing columns. */
export const matchHeaders = (
  table: Table,
  headers: readonly Field[],
  file: string,
): ReadonlyMap<string, number> => {
  const quote = (i: number) => escapeControlCharacters(JSON.stringify(headers[i] ?? ""));
  const indexes = new Map<string, number>();
  const skipped: string[] = [];
  for (const [i, header] of headers.entries()) {
    const column = findColumn(table, header ?? "");
    if (column === undefined)
      skipped.push(header?.trim() ? quote(i) : `the unnamed column ${i + 1}`);
    else if (!indexes.has(column)) indexes.set(column, i);
    else
      throw new QueryError(
        `${file}: the headers ${quote(indexes.get(column)!)} and ${quote(i)} would both be the column ${column}. ` +
          `Rename one in the file, or choose one with "headers": { "${column}": ${quote(i)} } in the table ${table.name}.`,
      );
  }

  if (indexes.size === 0)
    throw new QueryError(
      `${file} starts with ${formatList(skipped)}, but ${table.name} has the columns ${table.columns.join(", ")}. ` +
        'Remove any lines above the header, or name the header of each column in the table\'s "headers".',
    );

  // PostgreSQL fills a serial column by itself.
  const isNumbered = (column: string) => /serial|\bidentity\b/i.test(table.typeOf[column]);
  const missing = table.columns.filter((column) => !indexes.has(column) && !isNumbered(column));
  // If both sides have leftovers, a name is probably misspelled, and its values would be lost.
  if (missing.length > 0 && skipped.length > 0)
    throw new QueryError(
      `${file} has no column ${missing.join(" or ")}. Its first line has ${formatList(skipped)}, which ${table.name} does not declare. ` +
        `Name the right header with "headers": { "${missing[0]}": "…" } in the table, or remove the column.`,
    );
  if (missing.length > 0)
    warn(
      `${file} has no column ${missing.join(" or ")}, so no row of ${table.name} gets a value for it. Add it to the file, or remove it from the table.`,
      "QUORATE_MISSING_COLUMN",
    );
  if (skipped.length > 0)
    warn(
      `${file}: skipped ${formatList(skipped)}, which ${table.name} does not declare.`,
      "QUORATE_SKIPPED_COLUMN",
    );
  return indexes;
};

const MAX_LISTED_HEADERS = 20;

const formatList = (headers: readonly string[]): string => {
  const more = headers.length - MAX_LISTED_HEADERS;
  return headers.slice(0, MAX_LISTED_HEADERS).join(", ") + (more > 0 ? ` and ${more} more` : "");
};

const warn = (message: string, code: string): void =>
  process.emitWarning(escapeControlCharacters(message), { code });
