// Checks the values that PostgreSQL would silently misread: dates such as 04.03.2024, and numbers in a local spelling.
import { QueryError } from "./query-error.ts";
import { quoteName, type Sql } from "./sites.ts";
import type { Table } from "./table.ts";

/** Returns a value as the database should read it. `place` names its file and line, for messages. */
export type ValueReader = <T>(value: T, column: string, place: string) => T;

/** The table must exist, because the database says which types its columns have. */
export const createValueReader = async (sql: Sql, table: Table): Promise<ValueReader> => {
  const { rows } = await sql.query<{ name: string; type: string }>(
    "select attname as name, format_type(atttypid, null) as type from pg_attribute where attrelid = $1::text::regclass",
    [quoteName(table.name)],
  );
  const types = new Map(rows.map(({ name, type }) => [name, type]));
  const read = (value: unknown, column: string, place: string): unknown => {
    const type = types.get(column) ?? "";
    if (Array.isArray(value)) return value.map((item) => read(item, column, place));
    if (
      typeof value === "number" &&
      type.startsWith("bigint") &&
      Math.abs(value) > Number.MAX_SAFE_INTEGER
    )
      throw new QueryError(
        `${place}: ${column} is beyond 2^53, where numbers lose digits. Write it as a string.`,
      );
    if (typeof value !== "string") return value;
    if (/^(date|timestamp|ts(tz)?(multi)?range)/.test(type) && table.dateOrder === undefined)
      return readDates(value, table, place);
    if (/^(numeric|real|double precision)$/.test(type)) return readDecimal(value, table, place);
    return value;
  };
  return read as ValueReader;
};

/** Three numbers that do not start with a four-digit year. */
const NUMERIC_DATE = /(?<![\d:./-])(\d{1,2})([./-] ?| )(\d{1,2})[./ -] ?(\d{1,4})(?![\d:])/g;

/** Rewrites each date that has only one reading as ISO 8601, and rejects the others. */
const readDates = (text: string, table: Table, place: string): string =>
  text.replace(NUMERIC_DATE, (date, first: string, _, second: string, year: string) => {
    const [month, day] = [Number(first), Number(second)].sort((a, b) => a - b);
    if (year.length === 4 && (day > 12 || day === month)) return `${year}-${month}-${day}`;
    throw new QueryError(
      `${place}: the date ${date} is ambiguous, because the order of day, month and year is not known. ` +
        `Add "dateOrder": "DMY", "MDY" or "YMD" to the table ${table.name}, or write dates as YYYY-MM-DD.`,
    );
  });

const readDecimal = (text: string, { name, decimalSeparator }: Table, place: string): string => {
  if (decimalSeparator === ",") {
    if (!text.includes(".")) return text.replace(",", ".");
    throw new QueryError(
      `${place}: the number ${text} has a point, but ${name} has decimal commas. Remove thousands separators.`,
    );
  }
  if (!/\d,\d/.test(text)) return text;
  throw new QueryError(
    `${place}: the number ${text} has a comma. If it is a decimal comma, add "decimalSeparator": "," to the table ${name}. ` +
      "Remove thousands separators.",
  );
};
