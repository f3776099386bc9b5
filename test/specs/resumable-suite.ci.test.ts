import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { TOP } from "../docs/pages.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";

const SWEEP = `
import { appendFileSync } from "node:fs";
import { describeResumable } from ${JSON.stringify(join(TOP, "test/specs/resumable-suite.ts"))};
for (const suite of ["passes", "firstFails", "lastFails", "filtered"])
  describeResumable(suite, "progress/" + suite, () => {
    test("first", () => {
      appendFileSync("ran.txt", suite + " ");
      expect(suite).not.toBe("firstFails");
    });
    test.skipIf(suite === "filtered")("last", () => expect(suite).not.toBe("lastFails"));
  });`;

test("a resumed sweep leaves out only the suites in which every test has passed", () => {
  const cwd = temporaryFolder();
  writeFileSync(join(cwd, "sweep.test.mjs"), SWEEP);
  const runSweep = () => {
    writeFileSync(join(cwd, "ran.txt"), "");
    const vitest = join(TOP, "node_modules/vitest/vitest.mjs");
    spawnSync(process.execPath, [vitest, "run", "--globals"], { cwd });
    return readFileSync(join(cwd, "ran.txt"), "utf8").trim();
  };
  expect(runSweep()).toBe("passes firstFails lastFails filtered");
  expect(runSweep()).toBe("firstFails lastFails filtered");
});
