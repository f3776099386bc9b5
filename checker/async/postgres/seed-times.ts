// The clock stands still while the schema is created, so `now()` gives all of the first rows one
// time. Real rows have different times, and code that sorts them the wrong way would show it.

import { START_TIME_MS } from "../sandbox/host.ts";
import type { Backend } from "./backend.ts";
import { listWords } from "./definitions.ts";

/** The names are in lower case. */
export interface TiedColumn {
  readonly table: string;
  readonly column: string;
}

/** Lists the columns in which several rows have the time of the schema's creation. */
export const findTiedColumns = async (backend: Backend): Promise<TiedColumn[]> => {
  const queries = await backend.query(`
    select format($$select %L from only %s
        where floor(extract(epoch from %I) * 1000) = ${START_TIME_MS} having count(*) > 1$$,
      json_build_object('table', lower(relname), 'column', lower(attname)), name, attname)
    from quorate.relations r join pg_class on oid = name join pg_attribute on attrelid = name
    where r.relkind = 'r' and pg_relation_size(name) > 0
      and atttypid in ('timestamp'::regtype, 'timestamptz'::regtype)`);
  return (await backend.query(queries.join(";"))).map((row) => JSON.parse(row!));
};

/** Whether a statement names one of the columns, or selects all columns of its table. */
export const readsTiedColumn = (sql: string, columns: readonly TiedColumn[]): boolean => {
  if (columns.length === 0) return false;
  const words = listWords(sql);
  const selectsAll = /\*\s*(,|from\b)/i.test(sql);
  return columns.some(
    ({ table, column }) => words.includes(table) && (selectsAll || words.includes(column)),
  );
};
