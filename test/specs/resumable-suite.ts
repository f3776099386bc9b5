// Lets a long sweep go on where it was interrupted.
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { afterEach, describe } from "vitest";

/** Declares a suite that is skipped if `markerFile` exists, and writes it once every test has passed. */
export const describeResumable = (title: string, markerFile: string, declare: () => void): void => {
  describe.skipIf(existsSync(markerFile))(title, () => {
    declare();
    afterEach(({ task }) => {
      if (!task.suite?.tasks.every(({ result }) => result?.state === "pass")) return;
      mkdirSync(dirname(markerFile), { recursive: true });
      writeFileSync(markerFile, `${title}\n`);
    });
  });
};
