// The scenario that `quorate init --app` writes.
import { readFileSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { toPortablePath } from "../paths.ts";

/** A timer that another file sets is named by the result of the first check, with the same option. */
const SETS_TIMER = /\b(setTimeout|setInterval|AbortSignal\.timeout)\b/;

const ENDING_WITH_PAUSE = `  // 4. The fault late lets a timeout beat its call, and only your invariants judge what follows.
  // It makes the search many times longer, so remove it if no request depends on a timer.
}, { faults: { late: 1 } });`;

const ENDING_WITHOUT_PAUSE = `  // 4. If your server has timeouts or deadlines, state an invariant, and give scenario() the second
  // argument { faults: { late: 1 } }. It lets a timeout beat its call, in a much longer search.
});`;

export const generateAppScenario = (cwd: string, entry: string): string => {
  const path = resolve(cwd, entry);
  if (!statSync(path, { throwIfNoEntry: false })?.isFile())
    throw new SpecError(
      `init: there is no file ${entry}. Give --app the file that starts your server.`,
    );
  const hasTimers = SETS_TIMER.test(readFileSync(path, "utf8"));
  return `// Looks for races between two requests. Paths start at the root of the project.
import { readFileSync } from "node:fs";
import { realPostgres, scenario } from "quorate/async";

// 1. Give your tables and their first rows: as SQL, or as (url) => runMigrations(url).
const postgres = realPostgres(readFileSync("schema.sql", "utf8"));

export const twoRequests = scenario(async (world) => {
  const db = postgres.attach(world);
  // 2. Add the variables that your server needs. It inherits none.
  const env = { DATABASE_URL: db.url, NODE_ENV: "production", PORT: "3000" };
  const [a, b] = ["a", "b"].map((name) => world.app(name, ${JSON.stringify(toPortablePath(cwd, path))}, { env }));

  // 3. Replace these with two requests that touch the same rows.
  const requests = [
    a.request("POST /bookings", { room: "attic", guest: "first" }),
    b.request("POST /bookings", { room: "attic", guest: "second" }),
  ];
  // You can also state what must stay true:
  // db.invariant("oneGuest", "select count(*) <= 1 from bookings group by room");

  // The statuses and the numbers of rows must be those of one request after the other.
  // To compare values too, list queries: { serial: ["select id, balance from accounts"] }.
  await world.together(requests, { serial: true });

${hasTimers ? ENDING_WITH_PAUSE : ENDING_WITHOUT_PAUSE}
`;
};
