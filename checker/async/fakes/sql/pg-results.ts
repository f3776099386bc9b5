// Takes queries in the forms that `pg` accepts, and turns PGlite's results into those of `pg`.

import type { World } from "../../world.ts";
import { requireKnownOptions } from "../options.ts";

/** The result of a statement, with the fields of both `pg` and PGlite. */
export interface SqlResult<Row> {
  /** The rows that it returned. */
  readonly rows: Row[];
  /** The number of rows that it returned or changed. As in `pg`, it is null for `BEGIN` and DDL. */
  readonly rowCount: number;
  /** The number of rows that it changed. */
  readonly affectedRows: number;
  /** The first word of the server's answer, such as `UPDATE`. */
  readonly command?: string;
  /** The name of each column, and the id of its type. */
  readonly fields?: readonly { readonly name: string; readonly dataTypeID: number }[];
}

export type TypeParser = (text: string, typeId: number) => unknown;

export interface Query {
  readonly sql: string;
  readonly params: unknown[];
  readonly hasArrayRows: boolean;
  /** Returns the caller's own parser for a type. */
  readonly findParser: (typeId: number) => TypeParser | undefined;
}

/** A result as it crosses the network. As in PostgreSQL's protocol, every value is text. */
export interface RawResult {
  readonly rows: (string | null)[][];
  readonly command: string;
  readonly count: number;
  readonly columns: [name: string, typeId: number][];
}

/** Takes `(sql, params)`, the `(config, params)` of `pg`, and the options of PGlite after them. */
export const parseQuery = (world: World, [first, given, options]: unknown[]): Query => {
  const config = {
    ...(typeof first === "string" ? { text: first } : Object(first)),
    ...Object(options),
  };
  const known = ["text", "values", "name", "rowMode", "types", "parsers"];
  requireKnownOptions(world, "a query of remotePGlite", config, known);
  const params = given ?? config.values ?? [];
  if (typeof config.text !== "string" || !Array.isArray(params))
    world.unsupported("remotePGlite: query takes the SQL as a string, and a list of parameters.");
  return {
    sql: config.text,
    params,
    hasArrayRows: config.rowMode === "array",
    findParser: (id) => config.types?.getTypeParser(id, "text") ?? config.parsers?.[id],
  };
};

/** `pg` goes by the JavaScript type, so an array is never JSON. PGlite would go by the column. */
export const encodeParameter = (value: unknown): string | null => {
  if (value === null || value === undefined) return null;
  if (Array.isArray(value)) return `{${value.map(encodeElement)}}`;
  if (ArrayBuffer.isView(value))
    return `\\x${Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString("hex")}`;
  if (value instanceof Date) return encodeLocalTime(value);
  return typeof value === "object" ? JSON.stringify(value) : String(value);
};

const encodeElement = (value: unknown): string => {
  const text = encodeParameter(value);
  if (text === null) return "NULL";
  return Array.isArray(value) ? text : `"${text.replace(/["\\]/g, "\\$&")}"`;
};

const encodeLocalTime = (date: Date): string => {
  const offsetMs = -date.getTimezoneOffset() * 60_000;
  const zone =
    (offsetMs < 0 ? "-" : "+") + new Date(Math.abs(offsetMs)).toISOString().slice(11, 16);
  return new Date(date.getTime() + offsetMs).toISOString().replace("Z", zone);
};

const COUNTED_COMMANDS = /^(SELECT|INSERT|UPDATE|DELETE|MERGE|FETCH|MOVE|COPY)$/;

/** The ids of types in PostgreSQL's catalog. */
const BYTEA = 17;
const BIGINT = 20;
export const TEXT = 25;
const TEXT_ARRAY = 1009;
const DATE = 1082;
const NUMERIC_ARRAY = 1231;

const keepText: TypeParser = (text) => text;

/** The types that `pg` reads differently from PGlite. */
const PG_PARSERS: Readonly<Record<number, TypeParser>> = {
  [BYTEA]: (text) => Buffer.from(text.slice(2), "hex"),
  [BIGINT]: keepText,
  [DATE]: (text) => new Date(`${text}T00:00:00`),
};

/** The parser of the elements, by the id of the array's type. */
const PG_ARRAY_PARSERS: Readonly<Record<number, TypeParser>> = {
  1001: PG_PARSERS[BYTEA],
  1016: PG_PARSERS[BIGINT],
  1182: PG_PARSERS[DATE],
  [NUMERIC_ARRAY]: Number,
};

/** For these, `pg` returns objects of its own. */
const OBJECT_TYPES: Readonly<Record<number, string>> = {
  600: "point",
  718: "circle",
  1017: "point[]",
  1186: "interval",
  1187: "interval[]",
};

type Parsers = Readonly<Record<number, TypeParser>>;

const findDefaultParser = (world: World, typeId: number, pgliteParsers: Parsers): TypeParser => {
  if (typeId in OBJECT_TYPES)
    world.unsupported(
      `remotePGlite cannot return the type ${OBJECT_TYPES[typeId]} as pg does. Cast it to text.`,
    );
  const parseElement = PG_ARRAY_PARSERS[typeId];
  if (parseElement === undefined) return PG_PARSERS[typeId] ?? pgliteParsers[typeId] ?? keepText;
  const convert = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(convert);
    return value === null ? null : parseElement(String(value), typeId);
  };
  return (text) => convert(pgliteParsers[TEXT_ARRAY](text, TEXT_ARRAY));
};

export const buildPgResult = (
  world: World,
  query: Query,
  { rows, command, count, columns }: RawResult,
  pgliteParsers: Parsers,
): SqlResult<unknown> => {
  const fields = columns.map(([name, dataTypeID]) => ({ name, dataTypeID }));
  const parseValue = (text: string | null, column: number): unknown => {
    if (text === null) return null;
    const id = fields[column].dataTypeID;
    return (query.findParser(id) ?? findDefaultParser(world, id, pgliteParsers))(text, id);
  };
  const parseRow = (row: (string | null)[]): unknown =>
    query.hasArrayRows
      ? row.map(parseValue)
      : Object.fromEntries(row.map((text, i) => [fields[i].name, parseValue(text, i)]));
  return {
    rows: rows.map(parseRow),
    rowCount: (COUNTED_COMMANDS.test(command) ? count : null) as number,
    affectedRows: command === "SELECT" ? 0 : count,
    command,
    fields,
  };
};

const COMMENTS_AND_QUOTES = /--.*|\/\*[\s\S]*?\*\/|'[^']*'|"[^"]*"/g;

/** Older versions of PGlite do not report the command, so it is taken from the statement. */
export const inferCommand = (sql: string): string => {
  const tokens =
    sql
      .replace(COMMENTS_AND_QUOTES, " ")
      .toUpperCase()
      .match(/\w+|[()]/g) ?? [];
  const [first = ""] = tokens;
  if (!["WITH", "VALUES", "TABLE", "("].includes(first)) return first;
  let depth = 0;
  for (const token of tokens) {
    depth += Number(token === "(") - Number(token === ")");
    if (depth === 0 && COUNTED_COMMANDS.test(token)) return token;
  }
  return "SELECT";
};
