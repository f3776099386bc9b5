// Finds the uses of the real clock that builtins.ts, catalog.ts and sql-text.ts cannot redirect to the virtual
// one. Text can only hint at them, so they give warnings, and an assumption covers the rest.

import { START_TIME_MS } from "../sandbox/host.ts";
import type { Backend } from "./backend.ts";
import { type Definitions, listWords } from "./definitions.ts";
import { listQuotedClockKeywords, quoteLiteral } from "./sql-text.ts";

export interface RealClockUse {
  /** What reads the clock, such as `'today'`. */
  readonly source: string;
  /** Such as "the function public.expire". */
  readonly place: string;
}

/** PostgreSQL's parser of dates resolves these words, in a literal or in a parameter. */
const RELATIVE_TIME = /(?:'|[[,]")(now|today|tomorrow|yesterday)(?:\(\)| [\d:]+)?['"]/gi;

const REAL_CLOCK_FUNCTION =
  /\b(pg_(?:postmaster_start_time|conf_load_time|xact_commit_timestamp|sleep(?:_for|_until)?)|moddatetime)\s*\(/gi;

const START_DATE = new Date(START_TIME_MS).toISOString().slice(0, 10);

/** SQL that tests whether a date, as text, is in the real future but in the virtual past. */
const isPassed = (date: string): string =>
  `(${date} > current_date::text and ${date} < '${START_DATE}')`;

const listRelativeTimes = (text: string): string[] =>
  [...text.matchAll(RELATIVE_TIME)].map((match) => `'${match[1]}'`);

const listSources = (text: string): string[] => [
  ...listRelativeTimes(text),
  ...[...text.matchAll(REAL_CLOCK_FUNCTION)].map((match) => match[1]),
];

const locate = (place: string, sources: readonly string[]): RealClockUse[] =>
  sources.map((source) => ({ source: source.toLowerCase(), place }));

/** `text` is the SQL with its parameters. */
export const findRealClockInQuery = (sql: string, text: string = sql): RealClockUse[] =>
  locate("a query", [...listSources(text), ...listQuotedClockKeywords(sql)]);

/** Runs after SEAL_SQL. `schemaSql` is empty if a function has made the schema. */
export const findRealClockInSchema = async (
  backend: Backend,
  definitions: Definitions,
  schemaSql: string,
): Promise<RealClockUse[]> => {
  // A value that was computed during the migrations has lost its source, but often shows the date.
  const [realDate] = await backend.query(
    "select format('%s|%s', pg_postmaster_start_time()::date, current_date)",
  );
  const inDefinitions = definitions.all.flatMap(({ name, body }) =>
    locate(name, [
      ...listSources(body),
      // Every keyword that is left in a definition reads the real clock.
      ...listQuotedClockKeywords(quoteLiteral(body)),
      ...(new RegExp(`'(${realDate})`).test(body) ? ["a date"] : []),
    ]),
  );
  const inRows: RealClockUse[] = [];
  // Tools record when they ran each migration, which does not concern the application.
  for (const table of await backend.query(`select name from quorate.relations
    where relkind in ('r', 'm') and pg_relation_size(name) > 0 and name::text !~* 'migrat'`)) {
    // A time with a fraction of a second was computed, as by CURRENT_TIMESTAMP plus a week.
    const rows = await backend.query(`select 1 from only ${table} t,
        regexp_matches(row(t.*)::text, '(\\d{4}-\\d\\d-\\d\\d)( [\\d:]+\\.\\d)?', 'g') found
      where found[1] ~ ${quoteLiteral(realDate!)}
        or (found[2] is not null and ${isPassed("found[1]")}) limit 1`);
    if (rows.length > 0) inRows.push(...locate(`the rows of ${table}`, ["a date"]));
  }
  return [...locate("the schema", listRelativeTimes(schemaSql)), ...inDefinitions, ...inRows];
};

/** Lists the columns with a date that has yet to come, but has passed when a schedule starts. */
export const findPassedDates = async (backend: Backend): Promise<string[]> => {
  const queries = await backend.query(`
    select format('select %L from only %s where ', attname, name)
      || format($$${isPassed("left(%1$I::text, 10)")} limit 1$$, attname)
    from quorate.relations join pg_attribute on attrelid = name
    where relkind = 'r' and pg_relation_size(name) > 0
      and atttypid in ('date'::regtype, 'timestamp'::regtype, 'timestamptz'::regtype)`);
  return (await backend.query(queries.join(";"))) as string[];
};

const PRESENT = new RegExp(
  String.raw`\bnow\s*\(|_timestamp|current_date|localtime|${START_DATE}`,
  "i",
);

/** Returns one of those columns if the statement may compare it with the present. */
export const findComparedDate = (text: string, columns: readonly string[]): string | undefined => {
  if (columns.length === 0 || !PRESENT.test(text) || !/[<>]|\bbetween\b/i.test(text))
    return undefined;
  const words = listWords(text);
  return columns.find((column) => words.includes(column.toLowerCase()));
};
