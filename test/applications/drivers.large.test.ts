// The applications in project/, which is installed and built in a temporary folder.
import { execFileSync } from "node:child_process";
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { assertVerified, explore, fakeFetch } from "../../checker/async/index.ts";
import { top } from "../build.setup.ts";
import { run } from "../package/install.ts";
import { sampleEvenly } from "../support/sample-evenly.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { depositTwice } from "./deposits.ts";

const project = temporaryFolder("suite");

beforeAll(() => {
  cpSync(join(import.meta.dirname, "project"), project, { recursive: true });
  expect(
    run(project, "npm", "ci", "--prefer-offline", "--no-audit", "--no-fund", "--ignore-scripts"),
  ).toMatchObject({ status: 0 });
  expect(run(project, join(top, "node_modules/.bin/tsc"), "--project", "nest")).toMatchObject({
    status: 0,
  });
  // Generating a client needs no engine, but Prisma would download one and check for updates.
  const env = {
    ...process.env,
    CHECKPOINT_DISABLE: "1",
    PRISMA_SCHEMA_ENGINE_BINARY: "/usr/bin/true",
  };
  execFileSync(join(project, "node_modules/.bin/prisma"), ["generate"], { cwd: project, env });
});

/** express.ci.test.ts has the application with pg and Express. */
const APPLICATIONS = [
  ["Drizzle and Express", "drizzle-express.ts"],
  ["Prisma and Express", "prisma-express.ts"],
  ["Knex and Fastify", "knex-fastify.cjs"],
  ["postgres.js and Fastify", "postgres-fastify.js"],
  ["Kysely and compiled NestJS", "nest/dist/main.cjs"],
];

test.each(APPLICATIONS)("with %s, a lost update is found at its line", async (_, file) => {
  const { counterexample } = await explore(depositTwice(join(project, file), "broken"));
  expect(counterexample?.message).toMatch(/together .*"balance":10/);
  const { at } = counterexample!.steps.find(({ text }) => /→ db: update/i.test(text))!;
  expect(readFileSync(at!.file, "utf8").split("\n")[at!.line - 1]).toMatch(/update.*balance/);
});

test.each(sampleEvenly(APPLICATIONS, 2))(
  "with %s, the fix is verified quietly",
  async (_, file) => {
    const { verdict, message, touchedAssumptions } = await explore(
      depositTwice(join(project, file), "fixed"),
    );
    expect(verdict, message).toBe("verified");
    expect(JSON.stringify(touchedAssumptions)).not.toMatch(
      /readings of the clock|query plans|idle/,
    );
  },
);

test("NestJS that is not compiled is refused", async () => {
  expect((await explore(depositTwice(join(project, "nest/main.cts"), "fixed"))).message).toContain(
    "needs emitDecoratorMetadata",
  );
});

test("axios reaches the handlers of fakeFetch", () =>
  assertVerified(
    async (world) => {
      fakeFetch(world, "https://bank.invalid", {
        "POST /charges": async (request) => Response.json(await request.json()),
      });
      const [response] = await world.together([
        world.app("a", join(project, "axios-express.js")).request("POST /orders"),
      ]);
      expect(await response.json()).toEqual({ cents: 500 });
    },
    { randomSchedules: 0, seconds: 600 },
  ));
