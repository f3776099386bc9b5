// The private server and the applications in real processes: killed, in parallel, and under Jest.
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { builtCommand, top } from "../build.setup.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { until } from "../support/until.ts";

const cwd = temporaryFolder("suite");
mkdirSync(join(cwd, "node_modules"));
for (const name of ["jest", "pg", "express"])
  symlinkSync(join(top, "node_modules", name), join(cwd, "node_modules", name));
symlinkSync(join(builtCommand, "../../../.."), join(cwd, "node_modules/quorate"));
writeFileSync(join(cwd, "package.json"), '{ "type": "module" }');

const runNode = (...args: string[]) => promisify(execFile)(process.execPath, args, { cwd });

/** This only ends a hang. On a busy machine, a process can take minutes to start. */
const TIMEOUT_MS = 600_000;

const HANG_IN_LOCK_WAIT = `import { explore, realPostgres } from "quorate/async";
import pg from "pg";
const postgres = realPostgres("");
await explore(async (world) => {
  const pool = new pg.Pool({ connectionString: postgres.attach(world).url });
  for (const _ of [1, 2]) pool.query("select pg_advisory_lock(1)");
  await world.settled(1);
  console.log("a process of the server is frozen");
  await world.outside(() => new Promise((resolve) => setTimeout(resolve, 600_000)));
});`;

test.each(["during its start", "during a lock wait"])(
  "the server is removed if Node is killed %s",
  async (moment) => {
    const TMPDIR = temporaryFolder();
    // Under root, the server runs as another user.
    chmodSync(TMPDIR, 0o1777);
    writeFileSync(join(cwd, "hang.js"), HANG_IN_LOCK_WAIT);
    const child = spawn(process.execPath, ["hang.js"], { cwd, env: { ...process.env, TMPDIR } });
    onTestFinished(() => void child.kill());
    const hasDataFolder = () =>
      readdirSync(TMPDIR).some((name) => readdirSync(join(TMPDIR, name)).includes("data"));
    await until("the data folder", hasDataFolder, TIMEOUT_MS);
    if (moment === "during a lock wait") await once(child.stdout, "data");
    child.kill("SIGKILL");
    // The folder is removed only after the server has exited.
    await expect.poll(() => readdirSync(TMPDIR), { timeout: TIMEOUT_MS }).toEqual([]);
  },
);

const JEST_TEST = `import { explore, realPostgres } from "quorate/async";
import { jest } from "@jest/globals";
const postgres = realPostgres("create table accounts as select 0 as balance");
test("a deposit is lost", async () => {
  jest.useFakeTimers();
  const { message } = await explore(async (world) => {
    const env = { DATABASE_URL: postgres.attach(world).url };
    const apps = ["a", "b"].map((name) => world.app(name, ${JSON.stringify(join(import.meta.dirname, "project/pg-express.js"))}, { env }));
    await world.together(apps.map((app) => app.request("POST /deposits", { amount: 1 })), { serial: ["table accounts"] });
  }, { seconds: ${TIMEOUT_MS / 1000} });
  expect(message).toContain("no serial order");
}, ${TIMEOUT_MS});`;

test("two workers of Jest, with fake timers, each find a race on their own server", async () => {
  for (const name of ["first", "second"]) writeFileSync(join(cwd, `${name}.test.js`), JEST_TEST);
  const { stderr } = await runNode(
    "--experimental-vm-modules",
    "node_modules/jest/bin/jest.js",
    "--transform={}",
    "--maxWorkers=2",
  );
  expect(stderr).toContain("2 passed");
});

test("the scenario of init --app finds a double booking", async () => {
  writeFileSync(join(cwd, "schema.sql"), "create table bookings ()");
  writeFileSync(
    join(cwd, "server.js"),
    `import express from "express";
    import pg from "pg";
    const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
    express().post("/bookings", async (_, response) => {
      await pool.query("insert into bookings select where not exists (table bookings)");
      response.end();
    }).listen(process.env.PORT);`,
  );
  await runNode(builtCommand, "init", "--app", "server.js");
  await expect(runNode(builtCommand, "check", "./specs/app.scenario.ts")).rejects.toMatchObject({
    code: 1,
    stdout: expect.stringContaining("2 rows in bookings"),
  });
});
