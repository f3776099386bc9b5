// The Python program in docs/how-to/logs.md must write the log that the page shows.

import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { blocksOf } from "./pages.ts";

const readExample = (name: string): string =>
  blocksOf("file").find((block) => block.name === name)?.text ?? "";

test("manager.py writes manager.ndjson", () => {
  const folder = temporaryFolder();
  writeFileSync(join(folder, "manager.py"), readExample("manager.py"));
  const { status, stderr } = spawnSync("python3", ["manager.py"], {
    cwd: folder,
    encoding: "utf8",
  });
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
  expect(readFileSync(join(folder, "manager.ndjson"), "utf8")).toBe(readExample("manager.ndjson"));
});
