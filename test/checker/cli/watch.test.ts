import { mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { FileWatcher } from "../../../checker/cli/watch/file-watcher.ts";

const cwd = mkdtempSync(join(tmpdir(), "quorate-saved-"));
afterAll(() => rmSync(cwd, { recursive: true }));

test("a file is told of when its text changes, also where an editor replaces it", async () => {
  const [file, other, added] = ["a.ts", "b.ts", "c.ts"].map((name) => join(cwd, name));
  writeFileSync(file, "1");
  writeFileSync(other, "1");
  const told: (readonly string[])[] = [];
  let heard = () => {};
  const saved = new FileWatcher(
    (path) => path === added,
    (files) => {
      told.push(files);
      heard();
    },
  );
  const next = () => new Promise<void>((resolve) => (heard = resolve));
  saved.add([file]);
  let wait = next();
  // Neither what says the same, nor what is not watched.
  writeFileSync(file, "1");
  writeFileSync(other, "2");
  writeFileSync(file, "2");
  await wait;
  wait = next();
  writeFileSync(`${file}~`, "3");
  renameSync(`${file}~`, file);
  await wait;
  wait = next();
  writeFileSync(added, "1");
  await wait;
  saved.close();
  expect(told).toEqual([[file], [file], [added]]);
});
