// Mistakes that must not pass silently on a real server: rules that depend on the clock, leaked
// transactions, and comparisons of nothing. The virtual clock starts on 2030-01-01.

import pg from "pg";
import { expect, test } from "vitest";
import {
  type AttachedPostgres,
  explore,
  realPostgres,
  type World,
} from "../../../../checker/async/index.ts";
import { writeApp } from "../app/write-app.ts";
import { sleep } from "../outcomes.ts";
import { listOutcomes, runProgram } from "./programs.ts";

const MIGRATION = `
  create table holds as select now() + interval '1 s' as expires;
  create domain today as date default current_date check (value = current_date);
  create table stamps (day today);
  create table visits (day date check (day = current_date)) partition by range (day);
  create table all_visits partition of visits default;
  alter table stamps add check (day <= current_date) not valid;
  create view calendar with (security_barrier) as select current_date::text;
  create function get_day() returns text return current_date::text;
  create role guest;
  create table offers (day date);
  grant all on offers to guest;
  alter table offers enable row level security;
  create policy fresh on offers using (day = current_date) with check (day = current_date)`;

// Unlike a schema that is given as text, a migration reaches the server unchanged.
const postgres = realPostgres((url) => runProgram(url, [MIGRATION]));

const check = (body: (db: AttachedPostgres, world: World) => Promise<unknown>) =>
  explore(async (world) => void (await body(postgres.attach(world), world)), {
    randomSchedules: 0,
    seconds: 600,
  });

test.each([
  [500, "verified"],
  [2000, "violated"],
])("after %i ms without SQL, an invariant on a hold of 1 s is %s", async (waitMs, verdict) => {
  const result = await check(async (db) => {
    db.invariant("noExpiredHold", "select expires > now() from holds");
    await sleep(waitMs);
  });
  expect(result.verdict).toBe(verdict);
});

test.each([
  ["a check constraint", ["insert into visits values (now()) returning day::text"]],
  ["a domain", ["insert into stamps default values returning day::text"]],
  ["a view with options", ["table calendar"]],
  ["a function with a standard body", ["select get_day()"]],
  ["a policy", ["set role guest", "insert into offers values (now()) returning day::text"]],
  ["age of a date", ["select (date '2000-01-01' + age(date '2000-01-01'))::date::text"]],
  ["age of a timestamp", ["select (date '2000-01-01' + age(timestamp '2000-01-01'))::date::text"]],
])("%s uses the virtual clock", async (_, program) => {
  expect(await listOutcomes(postgres, [program])).toEqual(["2030-01-01"]);
});

test("a word that PostgreSQL resolves with the real clock gives a warning", async () => {
  const { warnings } = await check(async (db) => {
    db.invariant("future", "select 'Tomorrow'::date is not null");
    await runProgram(db.url, ["select from visits where day = 'today'"]);
  });
  expect(warnings!.join()).toMatch(/'tomorrow'.*real clock/);
  expect(warnings!.join()).toMatch(/'today'.*real clock/);
});

test.each([
  ["begin; delete from holds", ["a transaction of test was still open at the end of a schedule"]],
  ["begin; delete from holds; commit", []],
])("a connection that stays open after {%s} gives the warnings %j", async (sql, expected) => {
  const { warnings = [] } = await check(async (db) => {
    const client = new pg.Client(db.url);
    await client.connect();
    await client.query(sql);
  });
  expect(warnings).toEqual(expected);
});

test("a query of serial that never has a row gives a warning", async () => {
  const entry = writeApp({ "main.cjs": "const answer = () => 1" });
  const { warnings } = await check((_, world) =>
    world.together([world.app("a", entry).request("GET /")], {
      serial: ["table holds", "table visits"],
    }),
  );
  expect(warnings!.filter((warning) => warning.includes("serial"))).toEqual([
    "query 2 of serial never returned a row, so it compared nothing",
  ]);
});
