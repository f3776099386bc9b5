// Tests the usage errors of `quorate query`, which runs SQL on tables that are spread over sites.
// Each case has a title, the flags, the content of people.json and the expected message.
//
// These errors are found before a database starts. docs/reference/services/queries.md tests normal
// output.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { runCli } from "./run-cli.ts";

const cwd = temporaryFolder("suite");

const table = (more: object) =>
  JSON.stringify({ tables: { people: { columns: { id: "integer" }, key: "id", ...more } } });

test.each([
  [
    "a missing --tables",
    [],
    undefined,
    "--tables is missing; pass the file that declares the tables",
  ],
  [
    "a file that is not there",
    ["--tables", "none.json"],
    undefined,
    /^quorate: cannot read .*none\.json: ENOENT/,
  ],
  ["invalid JSON", ["--tables", "people.json"], "{", /people\.json is not JSON: /],
  [
    "an unknown field",
    ["--tables", "people.json"],
    table({ sites: "a" }),
    /invalid table declarations: tables\.people: .*"sites"/,
  ],
  [
    "an invalid table after a byte order mark",
    ["--tables", "people.json"],
    `\uFEFF${table({})}`,
    "people needs either a site",
  ],
  [
    "a table without a site",
    ["--tables", "people.json"],
    table({}),
    "people needs either a site or fragments",
  ],
  [
    "a key that is not a column",
    ["--tables", "people.json"],
    table({ key: "nr", site: "a" }),
    "people has no column nr, which is its key; it has id",
  ],
  [
    "a table like itself",
    ["--tables", "people.json"],
    table({ fragments: { like: "people", by: "id" } }),
    "people is stored like people: one of them needs fragments",
  ],
  [
    "an unknown strategy",
    ["--strategy", "guess"],
    undefined,
    "Allowed choices are ship-whole, push-down, semi-join, bloom, broadcast, collocated.",
  ],
])("query exits with 2 for %s", async (_, flags, text, message) => {
  if (text !== undefined) writeFileSync(join(cwd, "people.json"), text);
  const { status, stdout, stderr } = await runCli(cwd, "query", "select 1", ...flags);
  expect([status, stdout]).toEqual([2, ""]);
  if (typeof message === "string") expect(stderr).toContain(message);
  else expect(stderr).toMatch(message);
});
