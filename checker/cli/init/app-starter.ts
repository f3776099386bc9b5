// The scenario that `quorate init --app` writes.
import { statSync } from "node:fs";
import { resolve } from "node:path";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { toPortablePath } from "../paths.ts";

export const generateAppScenario = (cwd: string, entry: string): string => {
  const path = resolve(cwd, entry);
  if (!statSync(path, { throwIfNoEntry: false })?.isFile())
    throw new SpecError(
      `init: there is no file ${entry}. Give --app the file that starts your server.`,
    );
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
  // 4. State what must stay true, even after a timeout:
  // db.invariant("oneGuest", "select count(*) <= 1 from bookings group by room");

  // The statuses and the rows must be those of one request after the other.
  await world.together(requests, { serial: true });
});
`;
};
