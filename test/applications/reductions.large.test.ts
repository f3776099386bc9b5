// Each way of skipping work must keep every outcome of the search that does that work.
import { createRequire } from "node:module";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { type ExploreOptions, explore, realPostgres } from "../../checker/async/index.ts";
import { writeApp } from "../checker/async/app/write-app.ts";
import {
  append,
  inTransaction,
  listOutcomes,
  type Program,
  runProgram,
  SCHEMA,
} from "../checker/async/postgres/programs.ts";

const SERVER = join(import.meta.dirname, "sql-server.cjs");
const READ = "select log from logs where id = 1";
const WRITE = "update logs set log = '$lastx' where id = 1 returning log";
const NEXT = "table next_id";

const postgres = realPostgres(SCHEMA);

afterEach(() => void vi.unstubAllEnvs());

/** The name of an application, and the stages that sql-server.cjs should run. */
type Call = readonly [string, ...(string | string[])[]];

const search = async (
  calls: readonly Call[],
  sender: "together" | "fetch",
  options: ExploreOptions,
) => {
  const outcomes = new Set<string>();
  const { message, schedules } = await explore(
    async (world) => {
      const db = postgres.attach(world);
      const start = (name: string) =>
        world.app(name, SERVER, { env: { DATABASE_URL: db.url }, shared: true });
      const apps = new Map(
        [...new Set(calls.map(([name]) => name))].map((name) => [name, start(name)]),
      );
      const requests = calls.map(([name, ...stages]) => apps.get(name)!.request("POST /", stages));
      const responses = await (sender === "together"
        ? world.together(requests)
        : Promise.all(requests.map((request) => fetch(request))));
      const answers = await Promise.all(responses.map((response) => response.text()));
      outcomes.add(JSON.stringify([answers, await db.query(READ)]));
    },
    { randomSchedules: 0, seconds: 1500, ...options },
  );
  expect(message).toBeUndefined();
  expect(outcomes.size).toBeGreaterThan(1);
  return { outcomes, schedules };
};

test.each<[string, Call[]]>([
  [
    "two servers",
    [
      ["a", READ],
      ["b", WRITE],
    ],
  ],
  [
    "one server",
    [
      ["a", READ],
      ["a", WRITE],
    ],
  ],
])("the defaults keep the outcomes of fetch without any reduction: %s", async (_, calls) => {
  const plain = await search(calls, "fetch", { reduce: false });
  expect((await search(calls, "together", {})).outcomes).toEqual(plain.outcomes);
});

test.each<[string, Call[], ExploreOptions?]>([
  [
    "a lost update",
    [
      ["a", READ, WRITE],
      ["b", READ, WRITE],
    ],
  ],
  [
    "parallel queries, of which one waits for a lock",
    [
      ["a", [WRITE, NEXT], "select '$last'"],
      ["b", WRITE],
    ],
  ],
  [
    "two requests to one server",
    [
      ["a", NEXT],
      ["a", "select '$last'"],
      ["b", NEXT],
    ],
  ],
  [
    "three servers",
    [
      ["a", WRITE],
      ["b", READ],
      ["c", READ],
    ],
  ],
  [
    "the order of timestamps",
    [
      ["a", "begin", "insert into users (key) values (1)", "commit"],
      ["b", "insert into users (key) values (2)", "select key from users order by at"],
    ],
  ],
  [
    "the victim of a deadlock",
    [
      ["a", "begin", append("a", 2), append("a"), "commit"],
      ["b", "update logs set log = log || 'b' returning log"],
    ],
  ],
  [
    "a crash",
    [
      ["a", WRITE],
      ["b", READ],
    ],
    { faults: { crash: 1 } },
  ],
  [
    "a broken connection",
    [
      ["a", WRITE],
      ["b", READ],
    ],
    { faults: { lose: 1 } },
  ],
])("eager steps keep every outcome: %s", async (_, calls, options) => {
  // Only `reduce: true` takes eager steps.
  const full = await search(calls, "together", { ...options, reduce: "states" });
  const eager = await search(calls, "together", { ...options, reduce: true });
  expect(eager.outcomes).toEqual(full.outcomes);
  expect(eager.schedules).toBeLessThan(full.schedules);
});

const PROGRAMS: [string, Program[]][] = [
  ["row locks", [inTransaction(append("a")), inTransaction(append("b"))]],
  [
    "a snapshot",
    [["begin isolation level repeatable read", READ, append("a"), "commit"], [append("b")]],
  ],
  ["a batch", [[`${append("a")}; commit; ${append("c")}; rollback`], [READ]]],
];

test.each(PROGRAMS)(
  "cached answers and a local BEGIN keep every outcome: %s",
  async (_, programs) => {
    const cached = await listOutcomes(postgres, programs);
    vi.stubEnv("QUORATE_PG_LIVE", "1");
    const sentToServer = programs.map((program) =>
      program.map((sql) => `${sql} -- not a plain BEGIN`),
    );
    expect(cached).toBeInstanceOf(Array);
    expect(cached).toEqual(await listOutcomes(postgres, sentToServer));
  },
);

test("the search finds every outcome that clients have on a freely running server", async () => {
  const realOutcomes = PROGRAMS.map((): string[] => []);
  // Migrations get a real connection.
  const migrated = realPostgres(async (url) => {
    await runProgram(url, [SCHEMA]);
    for (const [index, [, programs]] of PROGRAMS.entries()) {
      for (let round = 0; round < 20; round++) {
        realOutcomes[index].push(
          (await Promise.all(programs.map((program) => runProgram(url, program)))).join(" | "),
        );
        await runProgram(url, ["update logs set log = ''"]);
      }
    }
  });
  for (const [index, [, programs]] of PROGRAMS.entries())
    expect(await listOutcomes(migrated, programs)).toEqual(
      expect.arrayContaining(realOutcomes[index]),
    );
});

test("a racing startup finds the race of two migrations, which the ordered one assumes away", async () => {
  const entry = writeApp({
    "main.mjs": `import pg from ${JSON.stringify(createRequire(import.meta.url).resolve("pg"))};
      await new pg.Pool({ connectionString: process.env.URL }).query("create table if not exists jobs ()")`,
  });
  const start = (startup: "ordered" | "racing") =>
    explore(
      (world) => {
        const env = { URL: postgres.attach(world).url };
        for (const name of ["a", "b"]) world.app(name, entry, { env, startup });
      },
      { randomSchedules: 0, seconds: 600 },
    );
  expect((await start("racing")).message).toContain("threw: duplicate key");
  expect(await start("ordered")).toMatchObject({
    verdict: "verified",
    assumptions: expect.arrayContaining([expect.stringContaining("start in one order")]),
  });
});
