// SQL that does not do what a scenario expects must not pass silently.
import type { PGlite } from "@electric-sql/pglite";
import { afterAll, beforeAll, expect, test } from "vitest";
import { explore, remotePGlite } from "../../../../checker/async/index.ts";
import { createPGlite } from "../../../support/pglite.ts";

let pglite: PGlite;
beforeAll(async () => {
  pglite = await createPGlite();
});
afterAll(() => pglite.close());

const runAndCatch = (sql: string) =>
  explore(
    async (world) => {
      const db = await remotePGlite(world, pglite, { setup: "CREATE TABLE t (n int UNIQUE)" });
      const connection = await db.connect();
      await connection.query("INSERT INTO t VALUES (1)");
      await connection.query(sql).catch(() => {});
    },
    { randomSchedules: 0, seconds: 600 },
  );

test.each([
  ["UPDTE t SET n = 2", "syntax error"],
  ["UPDATE t SET m = 2", 'column "m"'],
  ["DELETE FROM missing", 'relation "missing"'],
  ["BEGIN", "a transaction of db was still open"],
])("remotePGlite warns of %s", async (sql, warning) => {
  expect((await runAndCatch(sql)).warnings).toEqual([expect.stringContaining(warning)]);
});

test.each([
  ["SELECT set_config('app.tenant', lower('A'), false)", "state of a session"],
  ["/* tag */ -- note\n SET timezone TO 'UTC'", "state of a session"],
  ['SELECT n FROM "public"."t"', "not in the schema public"],
])("remotePGlite refuses %j", async (sql, message) => {
  expect(await runAndCatch(sql)).toMatchObject({
    verdict: "error",
    message: expect.stringContaining(message),
  });
});

test.each([
  "INSERT INTO t VALUES (1)",
  "SELECT set_config('app.tenant', lower('A'), TRUE)",
  "/* a */ UPDATE t /* b */ SET n = 2",
])("remotePGlite has no warning for %s", async (sql) => {
  const { verdict, warnings } = await runAndCatch(sql);
  expect({ verdict, warnings }).toEqual({ verdict: "verified" });
});
