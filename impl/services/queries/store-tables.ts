// Puts the rows of the tables into their fragments, and checks that the fragmentation is correct.
import { loadRows } from "./load-rows.ts";
import { QueryError } from "./query-error.ts";
import { enter, list, quoted, type Sql, schemaOf, WHOLE } from "./sites.ts";
import { type Fragment, fragmentsWith, type Table } from "./table.ts";

/** Files are found from this folder. */
export const storeTables = async (
  sql: Sql,
  tables: Iterable<Table>,
  folder: string,
): Promise<void> => {
  const all = [...tables];
  const sites = new Set(all.flatMap(({ fragments }) => fragments.map(({ site }) => site)));
  for (const schema of [WHOLE, ...[...sites].map(schemaOf)])
    await sql.exec(`create schema "${schema}"`);
  for (const table of all) {
    await enter(sql, WHOLE);
    const columns = table.columns.map((column) => `${quoted(column)} ${table.typeOf[column]}`);
    await told(`${table.name}`, () =>
      sql.exec(
        `create table ${quoted(table.name)} (${columns.join(", ")}, primary key (${list(table.key)}))`,
      ),
    );
    await told(`the rows of ${table.name}`, () => loadRows(sql, table, folder));
    for (const fragment of table.fragments) await storeFragment(sql, table, fragment);
    const others = table.columns.filter((column) => !table.key.includes(column));
    for (const column of others.length === 0 ? table.key : others)
      await checkLaws(sql, table, column);
  }
  await enter(sql, WHOLE);
  for (const { name } of all) await sql.exec(`truncate ${quoted(name)}`);
};

const told = async (what: string, run: () => Promise<unknown>): Promise<void> => {
  try {
    await run();
  } catch (cause) {
    throw cause instanceof QueryError
      ? cause
      : new QueryError(`${what}: ${(cause as Error).message}`, { cause });
  }
};

const placeOf = ({ site, name }: Fragment): string => `"${schemaOf(site)}"."${name}"`;

const storeFragment = async (sql: Sql, table: Table, fragment: Fragment): Promise<void> => {
  const { name, site, columns, where, owner } = fragment;
  const condition = owner === undefined ? (where ?? "true") : belongsTo(table, site, owner);
  await told(`fragment ${name}, where ${condition}`, () =>
    sql.exec(
      `create table ${placeOf(fragment)} as select ${list([...table.key, ...columns])} from ${quoted(table.name)} where (${condition}\n)`,
    ),
  );
};

const belongsTo = ({ placedBy }: Table, site: string, owner: string): string =>
  `${quoted(placedBy!.column)} in (select ${quoted(placedBy!.ownerKey)} from "${schemaOf(site)}"."${owner}")`;

/** Completeness and disjointness: each value is in exactly one fragment. */
const checkLaws = async (sql: Sql, table: Table, column: string): Promise<void> => {
  const key = list(table.key);
  const fragments = fragmentsWith(table, column);
  const what = `${table.name}.${column}`;
  if (fragments.length === 0) throw new QueryError(`${what} is in no fragment`);
  const stored = fragments
    .map((fragment) => `select ${key} from ${placeOf(fragment)}`)
    .join(" union all ");
  const find = async (select: string): Promise<string | undefined> => {
    const { rows } = await sql.query<Record<string, unknown>>(`${select} limit 1`);
    return rows.length === 0
      ? undefined
      : Object.entries(rows[0])
          .map(([name, value]) => `${name} ${value}`)
          .join(", ");
  };
  const missing = await find(`select ${key} from ${quoted(table.name)} except (${stored})`);
  if (missing !== undefined)
    throw new QueryError(`${what} is in no fragment for the row with ${missing}`);
  const twice = await find(
    `select ${key} from (${stored}) as stored group by ${key} having count(*) > 1`,
  );
  if (twice !== undefined)
    throw new QueryError(`${what} is in two fragments for the row with ${twice}`);
};
