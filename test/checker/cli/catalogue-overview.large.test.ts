// Runs `quorate check` on all built-in specs. "As recorded" means that an instance has the result
// that it declares, which may be a violation.
import { expect, onTestFinished, test } from "vitest";
import { catalogue } from "../../../specs/index.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { runCliWithEnv } from "./run-cli.ts";

const cwd = temporaryFolder("suite");

test("a terminal shows one line for each protocol of the catalogue", async () => {
  const { isTTY } = process.stdout;
  process.stdout.isTTY = true;
  onTestFinished(() => {
    process.stdout.isTTY = isTTY;
  });
  const { status, stdout } = await runCliWithEnv({ NO_COLOR: "1" }, cwd, "check");
  const lines = stdout.trimEnd().split("\n");
  expect(lines.pop()).toMatch(/^(\d+) of \1 as recorded$/);
  expect(lines.map((line) => line.split(/ +/, 2))).toEqual(
    catalogue.map(({ protocol }) => ["ok", protocol]),
  );
  expect(stdout).not.toContain("violated");
  expect(status).toBe(0);
});
