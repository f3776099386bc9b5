// A query over tables that are split across sites must return the same rows as in one PostgreSQL
// database, with each strategy for moving rows between sites. Sites receive their parts of a query
// as SQL, so parsed queries must also print back to equivalent text.
import type { PGlite } from "@electric-sql/pglite";
import fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parseQuery } from "../../../../impl/services/queries/analyze-query.ts";
import { type OpenTables, openTables } from "../../../../impl/services/queries/open-tables.ts";
import { createColumnRef, formatSql } from "../../../../impl/services/queries/syntax.ts";
import { isLarge, seedCount } from "../../../large.ts";
import { createPGlite } from "../../../support/pglite.ts";
import { anyExpression, anyQuery } from "./any-query.ts";

let database: PGlite;
let tables: OpenTables;
beforeAll(async () => {
  database = await createPGlite();

  // The reference tables. The nine rows of t have every pair of true, false and null in a and b,
  // and two of its columns are named after SQL keywords.
  await database.exec(`
    create table t (id integer primary key, a boolean, b boolean, n integer, "order" integer, s text, "user" text);
    insert into t select i, (array[true, false, null])[i % 3 + 1], (array[true, false, null])[i / 3 + 1],
      nullif(i * 3 % 5, 4), 4 - i, (array['ab', 'B', null, ''])[i % 4 + 1], 'a' || i % 2 from generate_series(0, 8) as i;
    create table v (other integer primary key);
    insert into v values (0), (1), (7)`);

  // The same rows, spread over the sites east and west.
  const rowsOf = async (table: string) =>
    (await database.query<Record<string, unknown>>(`select * from ${table}`)).rows;
  const t = {
    columns: {
      id: "integer",
      a: "boolean",
      b: "boolean",
      n: "integer",
      order: "integer",
      s: "text",
      user: "text",
    },
    key: "id",
    fragments: [
      { site: "east", where: "id < 4" },
      { site: "west", where: "id >= 4" },
    ],
    rows: await rowsOf("t"),
  };
  const v = { columns: { other: "integer" }, key: "other", site: "west", rows: await rowsOf("v") };
  tables = await openTables({ tables: { t, v } }, { database });
});
afterAll(() => database.close());

const sorted = (rows: readonly unknown[]) => rows.map((row) => JSON.stringify(row)).sort();

/** The default run leaves out the strategies between the two extremes, to save time. */
const expectSameAnswer = async (sql: string): Promise<void> => {
  await database.exec("set search_path to public");
  const expected = await database.query(sql, [], { rowMode: "array" });
  const pushedDown = await tables.query(sql, { strategy: "push-down" });
  const strategies = pushedDown.plan.strategies
    .map(({ strategy }) => strategy)
    .filter((strategy) => strategy !== "push-down");
  const answers = [pushedDown];
  const selected = strategies.filter(
    (name) => isLarge || name === "collocated" || name === "broadcast",
  );
  for (const strategy of selected) answers.push(await tables.query(sql, { strategy }));
  for (const { columns, rows, plan } of answers)
    expect([columns, sorted(rows)], plan.strategy).toEqual([
      expected.fields.map(({ name }) => name),
      sorted(expected.rows),
    ]);
};

test.each([
  "select id from t where (a or b) is null",
  "select id, row_number() over (order by id) from t",
  "select n, array_agg(id order by n, id) from t group by n",
  "select n, count(*) from t group by distinct rollup (n), rollup (n)",
  "select n from t order by n fetch first 1 row with ties",
  "select distinct on (n) id % 2 as n, id from t order by n, id",
  "select 2, count(*) from t group by 1 limit 2",
  "select -n as group1 from t group by n order by t.n limit 1",
  "select (a, b), count(*) from t group by 1",
  'select "user", "order" from t as "table" where "order" > 2',
  // An alias close to PostgreSQL's limit of 63 characters.
  `select ${"t".repeat(62)}.a, b from t as ${"t".repeat(62)}`,
])("matches a single database: %s", expectSameAnswer);

test("generated queries match a single database", () =>
  fc.assert(fc.asyncProperty(anyQuery, expectSameAnswer), {
    numRuns: isLarge ? seedCount(15) : 5,
    endOnFailure: true,
  }));

test("a runtime error in a query is reported as a QueryError", () =>
  expect(tables.query("select 1 / n from t")).rejects.toMatchObject({
    name: "QueryError",
    message: "the query failed: division by zero",
  }));

/** `formatSql` throws unless its text parses back to the same tree. */
const expectPrintable = async (sql: string): Promise<void> => {
  const select = await parseQuery(sql);
  expect(await parseQuery(formatSql({ SelectStmt: select }))).toMatchObject({ op: select.op });
};

test("generated expressions can be printed", () =>
  fc.assert(
    fc.asyncProperty(anyExpression, (expression) => expectPrintable(`select ${expression}`)),
    { numRuns: isLarge ? seedCount(500) : 100 },
  ));

test.each([
  'with "My Rows" ("A") as materialized (select 1) select * from "My Rows"',
  "with recursive r (n) as (values (1) union all select n + 1 from r) cycle n set seen using path select * from r",
  'select sum(n) over "W", rank() over ("W" order by n rows 1 preceding exclude ties) from t window "W" as (partition by a)',
  'select * from (t join v using (id) as "U") as "J" natural left join (t as x cross join v as y)',
  'select * from t, lateral (select n) as "L" ("N"), unnest(array[1]) with ordinality as "U" (x, i)',
  "select * from json_to_recordset('[]') as r (a int, \"B\" text), rows from (f(1), g(2)) as x",
  "select * from t tablesample bernoulli (50) repeatable (1)",
  "(select 1 order by 1 offset 1 fetch first (1 + 1) rows with ties) except all (select 2 intersect select 3) limit all",
  "select from t",
  "table t",
  "select n::numeric(5, 2), n::numeric(5, 0), s::char(3), s::char, s::varchar(2)[], n::bit(4), n::float8, n::int4, s::json, s::jsonb",
  "select interval '1' day, interval '1:2' minute to second(2), s::interval(3), s::timestamptz, s::timestamp(0) with time zone, s::time",
  "select E'a\\\\b\\n''', '\\x41', '', x'1f', b'01', -1.5e3, (-1)::text, (-2) ^ 2, 2 ^ (3 ^ 2), 9999999999999",
  "select (j -> 'a') ->> 0, (j::jsonb) ? 'a', (t).id, (t).*, (x[1:2])[1], x[:2], (case when a then x end)[1]",
  "select current_date, current_timestamp(2), current_user, d at local, (d, d) overlaps (d, d), overlay(s placing 'a' from 1)",
  "select percentile_cont(0.5) within group (order by n desc nulls last), grouping(n), f(x => 1), f(variadic array[1]) from t",
  "select exists (select 1), array(select 1), n operator(pg_catalog.+) 1, s like any (array['a']), s similar to 'a' from t",
  "select (a or b) is json, (s || s) is not json object, json_object('a': 1), json_array(1, 2)",
  "select xmlelement(name a, 'b'), (x || x) is document",
])("%s can be printed", expectPrintable);

test("text that would parse to another tree is never returned", async () => {
  // The parser would cut this name short.
  expect(() => formatSql(createColumnRef("x".repeat(64)))).toThrow(
    "cannot be sent to the sites unchanged",
  );
  await expect(tables.query("select json_value('1', '$')")).rejects.toThrow(
    "cannot be sent to the sites unchanged",
  );
});
