import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readWhole } from "../../../../impl/runtime/wal/real-files.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";

const CHUNK_BYTES = 3;

test("a file that is too long to be read at once is read in pieces", async () => {
  const folder = temporaryFolder();
  const path = join(folder, "file");
  await writeFile(path, "0123456789");
  expect(Buffer.from(await readWhole(path, CHUNK_BYTES)).toString()).toBe("0123456789");
});
