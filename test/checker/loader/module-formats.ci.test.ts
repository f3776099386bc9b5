// A spec must get the same verdict however its file is compiled. This one violates its invariant by
// editing a record in place. Outside strict mode, such a write could be dropped silently.

import { execFileSync } from "node:child_process";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { expect, test } from "vitest";
import { builtCommand } from "../../build.setup.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { runCliProcess } from "../cli/spawn-cli.ts";

const SPEC = `
import { instance, listOf, optional, range, record, setOf, spec } from "quorate";
const Count = range(0, 2);
export const only = instance(() => spec({
  name: "seats",
  state: { show: optional(record({ sold: Count })), log: listOf(Count, { atMost: 1 }), seen: setOf(Count) },
  init: { show: { sold: 0 }, log: [], seen: [] },
  actions: { sell: { effect: (s) => { s.show.sold++; } } },
  invariants: { notOversold: (s) => s.show.sold <= 1 },
}), {});`;

const createProject = (file: string, text: string): string => {
  const cwd = temporaryFolder();
  mkdirSync(join(cwd, "node_modules"));
  symlinkSync(join(builtCommand, "../../../.."), join(cwd, "node_modules/quorate"));
  writeFileSync(join(cwd, "package.json"), "{}");
  writeFileSync(join(cwd, file), text);
  return cwd;
};

test.for(["seats.ts", "seats.cts"])(
  "check sees a record edit in the CommonJS file %s",
  async (file) => {
    const { stdout, stderr } = await runCliProcess(createProject(file, SPEC), "check", `./${file}`);
    expect(stdout, stderr).toMatch(/^violated seats/m);
  },
);

test("check works in a bundle for ES2020", async () => {
  const main = `${SPEC} import { check } from "quorate"; check(only).then((result) => console.log(result.verdict));`;
  const cwd = createProject("main.mjs", main);
  const outfile = join(cwd, "bundle.mjs");
  await build({
    entryPoints: [join(cwd, "main.mjs")],
    outfile,
    bundle: true,
    platform: "node",
    format: "esm",
    target: "es2020",
    external: ["tsx", "esbuild", "bullmq", "ioredis", "@duckdb/node-api"],
  });
  expect(execFileSync(process.execPath, [outfile], { encoding: "utf8" })).toBe("violated\n");
});
