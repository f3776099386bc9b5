// Tests `remotePGlite`, which gives a scenario real SQL on an in-process PostgreSQL. PGlite has one
// connection, so `overlap` says whether a second transaction waits or is an error. `findRefusal`
// expects a check to end with an error, and returns its message.
import { EventEmitter } from "node:events";
import type { PGlite } from "@electric-sql/pglite";
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  type ExploreOptions,
  explore,
  remotePGlite,
  type SqlPool,
  type SqlQueryable,
} from "../../../../checker/async/index.ts";
import { createPGlite } from "../../../support/pglite.ts";
import { findRefusal } from "./run-once.ts";

let pglite: PGlite;
beforeAll(async () => {
  pglite = await createPGlite();
});
afterAll(() => pglite.close());

const setup = "CREATE TABLE counter (n int); INSERT INTO counter VALUES (0)";

interface RunOptions extends ExploreOptions {
  readonly clients: 1 | 2;
  readonly overlap?: "error" | "wait";
}

/**
 * Runs `work` in each client, in every order of events (every schedule). Returns the possible final
 * values of the counter, or the failure as text.
 */
const listFinalCounts = async (
  work: (db: SqlPool) => Promise<unknown>,
  { clients, overlap = "error", ...options }: RunOptions,
) => {
  const counts = new Set<unknown>();
  const { verdict, message } = await explore(
    async (world) => {
      const db = await remotePGlite(world, pglite, { setup, overlap });

      // The first client tolerates errors and may crash, for the tests that inject faults.
      world.process("a", () => work(db).catch(() => {}), { crash: "stop" });
      if (clients === 2) world.process("b", () => work(db));
      await world.settled();
      const { rows } = await db.query("SELECT n FROM counter");
      counts.add(rows[0].n);
    },
    { reduce: true, randomSchedules: 0, slowSchedules: 0, seconds: 600, ...options },
  );
  return verdict === "verified" ? [...counts].sort() : `${verdict}: ${message}`;
};

const increment = async (db: SqlQueryable) => {
  const { rows } = await db.query<{ n: number }>("SELECT n FROM counter");
  await db.query("UPDATE counter SET n = $1", [rows[0].n + 1]);
};
const incrementInTransaction = (db: SqlPool) => db.transaction(increment);

test("statements race, and every schedule starts from the setup", async () => {
  // The count is 1 if an update is lost. It would exceed 2 if rows survived between schedules.
  expect(await listFinalCounts(increment, { clients: 2 })).toEqual([1, 2]);
});

test("overlapping transactions end the check, unless they may wait", async () => {
  const refused = await listFinalCounts(incrementInTransaction, { clients: 2, overlap: "error" });
  expect(refused).toMatch(/^error: .*PGlite has one connection/);

  const queued = await listFinalCounts(incrementInTransaction, { clients: 2, overlap: "wait" });
  expect(queued).toEqual([2]);
});

test.each(["lose", "crash"])(
  "an open transaction is rolled back after a fault: %s",
  async (fault) => {
    // At most one lost message or crash. The transaction rolls back (0) or commits (1).
    const faults = { [fault]: 1 };
    expect(await listFinalCounts(incrementInTransaction, { clients: 1, faults })).toEqual([0, 1]);
  },
);

test.each([
  ["SELECT 1; SELECT 2", "cannot run this as pg does"],
  ["SELECT '1 day'::interval", "Cast it to text"],
  ["BEGIN", "a transaction needs one connection"],
  ["SELECT pg_try_advisory_lock(1)", "state of a session"],
  ["SET timezone TO 'UTC'", "state of a session"],
])("an unsupported use ends the check with an error: %s", async (sql, message) => {
  const refusal = await findRefusal(async (world) => {
    const db = await remotePGlite(world, pglite, { setup });
    return db.query(sql);
  });
  expect(refusal).toContain(message);
});

test("tables that the database already has are refused and kept", async () => {
  // ROLLBACK ends any transaction that an earlier test left open on the shared connection.
  await pglite.exec("ROLLBACK; CREATE TABLE public.mine AS SELECT 1 AS n");
  expect(await findRefusal((world) => remotePGlite(world, pglite, { setup }))).toContain(
    "public.mine would keep its rows",
  );
  expect((await pglite.query("SELECT n FROM public.mine")).rows).toEqual([{ n: 1 }]);
  await pglite.exec("DROP TABLE public.mine");
});

test("releasing a connection in a transaction is a violation, unless it is destroyed", async () => {
  const abandon =
    ({ destroy }: { destroy: boolean }) =>
    async (db: SqlPool) => {
      const connection = await db.connect();
      await connection.query("BEGIN");
      await increment(connection);
      connection.release(destroy);
    };

  const released = await listFinalCounts(abandon({ destroy: false }), { clients: 1 });
  expect(released).toMatch(/^violated: .*released in a transaction/);

  // Destroying the connection rolls the increment back.
  const destroyed = await listFinalCounts(abandon({ destroy: true }), { clients: 1 });
  expect(destroyed).toEqual([0]);
});

test("column defaults use the virtual time, and waiting is a printed assumption", async () => {
  const setup = "CREATE TABLE t (id uuid DEFAULT gen_random_uuid(), at timestamptz DEFAULT now())";
  const result = await explore(
    async (world) => {
      const db = await remotePGlite(world, pglite, { setup, overlap: "wait" });

      // Virtual time starts at midnight on 1 January 2030.
      await new Promise((resolve) => setTimeout(resolve, 5000));
      const { rows } = await db.query("INSERT INTO t DEFAULT VALUES RETURNING *");
      expect(rows[0].at).toEqual(new Date("2030-01-01T00:00:05Z"));
    },
    { randomSchedules: 0, slowSchedules: 0, seconds: 600 },
  );
  expect(result.verdict, result.message).toBe("verified");
  expect(result.assumptions.join()).toContain("transactions of db never overlap");
});

test("a pool prints what it assumes about its size, its events and random values", async () => {
  const { assumptions } = await explore(
    async (world) => {
      const db = await remotePGlite(world, pglite, { setup });
      if (db instanceof EventEmitter) db.on("error", () => {});
      const client = await db.connect();
      await client.query("SELECT random()");
      client.release();
    },
    { randomSchedules: 0, slowSchedules: 0, seconds: 600 },
  );
  for (const text of ["never runs out", "never emits the event error", "of one seed"])
    expect(JSON.stringify(assumptions)).toContain(text);
});

// SQL that does not do what a scenario expects must not pass silently.
const runAndCatch = (sql: string) =>
  explore(
    async (world) => {
      const db = await remotePGlite(world, pglite, { setup: "CREATE TABLE t (n int UNIQUE)" });
      const connection = await db.connect();
      await connection.query("INSERT INTO t VALUES (1)");
      await connection.query(sql).catch(() => {});
    },
    { randomSchedules: 0, slowSchedules: 0, seconds: 600 },
  );

test.each([
  ["UPDTE t SET n = 2", "syntax error"],
  ["UPDATE t SET m = 2", 'column "m"'],
  ["DELETE FROM missing", 'relation "missing"'],
])("remotePGlite warns of %s", async (sql, warning) => {
  expect((await runAndCatch(sql)).warnings).toEqual([expect.stringContaining(warning)]);
});

test("a transaction of remotePGlite that stays open is a violation", async () => {
  expect((await runAndCatch("BEGIN")).message).toContain("left a transaction of db open");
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
