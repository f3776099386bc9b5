import { appendFileSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { realFiles } from "../../../../impl/runtime/wal/real-files.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";

test("a file of more than 2 GiB is read to its end", async () => {
  const path = join(temporaryFolder(), "sparse");
  writeFileSync(path, "");
  truncateSync(path, 2 ** 31);
  appendFileSync(path, "end");
  expect(Buffer.from((await realFiles.read(path))!.subarray(2 ** 31)).toString()).toBe("end");
});
