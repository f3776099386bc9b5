// Tests `remotePGlite`, which gives a scenario real SQL on an in-process PostgreSQL. PGlite has one
// connection, so `overlap` says whether a second transaction waits or is an error. `findRefusal`
// expects a check to end with an error, and returns its message.
import { PGlite } from "@electric-sql/pglite";
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  type ExploreOptions,
  explore,
  remotePGlite,
  type SqlPool,
  type SqlQueryable,
} from "../../../../checker/async/index.ts";
import { findRefusal } from "./run-once.ts";

let pglite: PGlite;
beforeAll(async () => {
  pglite = await PGlite.create();
});
afterAll(() => pglite.close());

const setup = "CREATE TABLE counter (n int); INSERT INTO counter VALUES (0)";

// Runs `work` in two processes, or in one if `faults` is given. Returns the possible final values
// of the counter, or the failure as text.
const race = async (
  work: (db: SqlPool) => Promise<unknown>,
  overlap: "error" | "wait",
  options: ExploreOptions = {},
) => {
  const counts = new Set<unknown>();
  const { verdict, message } = await explore(
    async (world) => {
      const db = await remotePGlite(world, pglite, { setup, overlap });
      world.process("a", () => work(db).catch(() => {}), { crash: "stop" });
      if (!options.faults) world.process("b", () => work(db));
      await world.settled();
      counts.add((await db.query("SELECT n FROM counter")).rows[0].n);
    },
    { reduce: true, randomSchedules: 0, seconds: 600, ...options },
  );
  return verdict === "verified" ? [...counts].sort() : `${verdict}: ${message}`;
};

const increment = async (db: SqlQueryable) => {
  const { rows } = await db.query<{ n: number }>("SELECT n FROM counter");
  await db.query("UPDATE counter SET n = $1", [rows[0].n + 1]);
};
const inTransaction = (db: SqlPool) => db.transaction(increment);

test("statements race, and every schedule starts from the setup", async () => {
  expect(await race(increment, "error")).toEqual([1, 2]);
});

test("overlapping transactions end the check, unless they may wait", async () => {
  expect(await race(inTransaction, "error")).toMatch(/^error: .*PGlite has one connection/);
  expect(await race(inTransaction, "wait")).toEqual([2]);
});

test.each(["lose", "crash"])(
  "an open transaction is rolled back after a fault: %s",
  async (fault) => {
    expect(await race(inTransaction, "error", { faults: { [fault]: 1 } })).toEqual([0, 1]);
  },
);

test.each([
  ["SELECT 1; SELECT 2", "cannot run this as pg does"],
  ["SELECT '1 day'::interval", "Cast it to text"],
  ["BEGIN", "a transaction needs one connection"],
  ["SELECT pg_try_advisory_lock(1)", "state of a session"],
  ["SET timezone TO 'UTC'", "state of a session"],
])("an unsupported use ends the check with an error: %s", async (sql, message) => {
  expect(
    await findRefusal(async (world) => (await remotePGlite(world, pglite, { setup })).query(sql)),
  ).toContain(message);
});

test("tables that the database already has are refused and kept", async () => {
  await pglite.exec("ROLLBACK; CREATE TABLE public.mine AS SELECT 1 AS n");
  expect(await findRefusal((world) => remotePGlite(world, pglite, { setup }))).toContain(
    "public.mine would keep its rows",
  );
  expect((await pglite.query("SELECT n FROM public.mine")).rows).toEqual([{ n: 1 }]);
  await pglite.exec("DROP TABLE public.mine");
});

test("releasing a connection in a transaction is a violation, unless it is destroyed", async () => {
  const abandon = (destroy: boolean) => async (db: SqlPool) => {
    const connection = await db.connect();
    await connection.query("BEGIN");
    await increment(connection);
    connection.release(destroy);
  };
  expect(await race(abandon(false), "error", { faults: {} })).toMatch(
    /^violated: .*released in a transaction/,
  );
  expect(await race(abandon(true), "error", { faults: {} })).toEqual([0]);
});

test("column defaults use the virtual time, and waiting is a printed assumption", async () => {
  const setup = "CREATE TABLE t (id uuid DEFAULT gen_random_uuid(), at timestamptz DEFAULT now())";
  const result = await explore(
    async (world) => {
      const db = await remotePGlite(world, pglite, { setup, overlap: "wait" });
      await new Promise((resolve) => setTimeout(resolve, 5000));
      const { rows } = await db.query("INSERT INTO t DEFAULT VALUES RETURNING *");
      expect(rows[0].at).toEqual(new Date("2030-01-01T00:00:05Z"));
    },
    { randomSchedules: 0, seconds: 600 },
  );
  expect(result.verdict, result.message).toBe("verified");
  expect(result.assumptions.join()).toContain("transactions of db never overlap");
});
