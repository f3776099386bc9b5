// Each way of skipping work must keep every outcome of the search that does that work.
import { join } from "node:path";
import { expect, test } from "vitest";
import { type ExploreOptions, explore, realPostgres } from "../../checker/async/index.ts";
import { append, SCHEMA } from "../checker/async/postgres/programs.ts";
import { sampleEvenly } from "../support/sample-evenly.ts";

const SERVER = join(import.meta.dirname, "sql-server.cjs");
const READ = "select log from logs where id = 1";
const WRITE = "update logs set log = '$lastx' where id = 1 returning log";
const NEXT = "table next_id";

const postgres = realPostgres(SCHEMA);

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

const SMALLEST_RACES: [string, Call[]][] = [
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
];

test.each(sampleEvenly(SMALLEST_RACES, 1))(
  "the defaults keep the outcomes of fetch without any reduction: %s",
  async (_, calls) => {
    const plain = await search(calls, "fetch", { reduce: false });
    expect((await search(calls, "together", {})).outcomes).toEqual(plain.outcomes);
  },
);

const RACES: [string, Call[], ExploreOptions?][] = [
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
];

test.each(sampleEvenly(RACES, 2))(
  "eager steps keep every outcome: %s",
  async (_, calls, options) => {
    // Only `reduce: true` takes eager steps.
    const full = await search(calls, "together", { ...options, reduce: "states" });
    const eager = await search(calls, "together", { ...options, reduce: true });
    expect(eager.outcomes).toEqual(full.outcomes);
    expect(eager.schedules).toBeLessThan(full.schedules);
  },
);
