import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { built } from "../../build.setup.ts";
import { sampleEvenly } from "../../support/sample-evenly.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";

const HEAP_FLAG = "--max-old-space-size=128";

test.each(sampleEvenly(["large", "small", "zeros", "mixed", "burst"], 1))(
  "a full store of %s values restarts in the same small heap, even from its longest log",
  (kind) => {
    const data = temporaryFolder();
    const run = (phase: string) => {
      const args = [HEAP_FLAG, built("test/impl/processes/full-store.ts"), phase, data, kind];
      const { status, signal, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" });
      return { end: status ?? signal, stderr };
    };
    expect(run("fill")).toEqual({ end: kind === "burst" ? 0 : "SIGKILL", stderr: "" });
    for (let i = 0; i < 2; i++) expect(run("read")).toEqual({ end: 0, stderr: "" });
  },
);
