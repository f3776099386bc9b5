import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { FileWatcher } from "../../../checker/cli/watch/file-watcher.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";

const cwd = temporaryFolder("suite");

test("FileWatcher reports a file that is changed, replaced or added", async () => {
  const [file, other, added] = ["a.ts", "b.ts", "c.ts"].map((name) => join(cwd, name));
  writeFileSync(file, "1");
  writeFileSync(other, "1");
  const reports: (readonly string[])[] = [];
  let notify = () => {};
  // The first callback selects the new files that matter, and the second receives the changes.
  const watcher = new FileWatcher(
    (path) => path === added,
    (files) => {
      reports.push(files);
      notify();
    },
  );
  const next = () => new Promise<void>((resolve) => (notify = resolve));
  watcher.add([file]);
  let wait = next();
  // An unchanged text and an unwatched file are not reported.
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
  watcher.close();
  expect(reports).toEqual([[file], [file], [added]]);
});
