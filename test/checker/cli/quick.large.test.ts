// Runs the first command of the README. The tests of the specs check the other instances.
import { expect, test } from "vitest";
import { catalogue } from "../../../specs/index.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { runCliProcess } from "./spawn-cli.ts";

test("check --quick shows one line for each protocol of the catalogue", async () => {
  const { status, stdout } = await runCliProcess(temporaryFolder(), "check", "--quick");
  const [overview, totals] = stdout.split("\n\n");
  expect(overview.split("\n").map((line) => line.split(/ +|\//, 2))).toEqual(
    catalogue.map(({ protocol }) => ["ok", protocol]),
  );
  expect(overview.split("\n").filter(({ length }) => length > 120)).toEqual([]);
  expect(totals).toMatch(/^(\d+) of \1 as expected/);
  expect(status).toBe(0);
});
