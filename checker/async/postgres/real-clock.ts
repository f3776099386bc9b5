// Finds the uses of the real clock that builtins.ts, catalog.ts and sql-text.ts cannot redirect to the virtual
// one. Text can only hint at them, so they give warnings, and an assumption covers the rest.

import { START_TIME_MS } from "../sandbox/host.ts";
import type { Backend } from "./backend.ts";
import type { Definitions } from "./definitions.ts";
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
  const inDefinitions = definitions.all.flatMap(({ name, body }) => {
    return locate(name, [
      ...listSources(body),
      // Every keyword that is left in a definition reads the real clock.
      ...listQuotedClockKeywords(quoteLiteral(body)),
      ...(new RegExp(`'(${realDate})`).test(body) ? ["a date"] : []),
    ]);
  });
  const inRows: RealClockUse[] = [];
  // Tools record when they ran each migration, which does not concern the application.
  for (const table of await backend.query(`select name from quorate.relations
    where relkind in ('r', 'm') and pg_relation_size(name) > 0 and name::text !~* 'migrat'`)) {
    // A date between the real present and the virtual one was meant to lie in the future.
    const rows = await backend.query(`select 1 from only ${table} t,
        regexp_matches(row(t.*)::text, '\\d{4}-\\d\\d-\\d\\d', 'g') found
      where found[1] ~ ${quoteLiteral(realDate!)}
        or (found[1] > current_date::text and found[1] < '${START_DATE}') limit 1`);
    if (rows.length > 0) inRows.push(...locate(`the rows of ${table}`, ["a date"]));
  }
  return [...locate("the schema", listRelativeTimes(schemaSql)), ...inDefinitions, ...inRows];
};
