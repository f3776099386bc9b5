import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { built } from "../../build.setup.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { spawnCli } from "./spawn-cli.ts";

const cwd = temporaryFolder("suite");

/** The spec has 10 states to the power of `counters`. */
const formatSpec = (name: string, counters: number, limit = 9) => `
import { ids, instance, mapOf, range, spec } from "${built("specs/language/index.ts")}";
const Id = ids("c", ${counters});
export const one = instance(() => spec({
  name: "${name}", state: { n: mapOf(Id, range(0, 9)) }, init: { n: 0 },
  actions: { up: { params: { c: Id }, effect: (s, { c }) => { s.n[c] = (s.n[c] + 1) % 10; } } },
  invariants: { small: (s) => Id.every((c) => s.n[c] <= ${limit}) },
}), {});`;

test("--watch checks the saved spec before a slow one, even one that imports it", async () => {
  const write = (file: string, text: string) => writeFileSync(join(cwd, file), text);
  write("a.mjs", formatSpec("first", 1));
  write("b.mjs", `import "./c.mjs";${formatSpec("slow", 9)}`);
  write("c.mjs", formatSpec("edited", 1));
  const files = ["./a.mjs", "./b.mjs", "./c.mjs"];
  const { child, ended } = spawnCli(cwd, "check", ...files, "--watch", "--workers=1", "--time=10");
  const nextVerdict = await new Promise<string>((resolve) => {
    let output = "";
    child.stdout!.on("data", (chunk: Buffer) => {
      const wasSaved = output.includes("verified first");
      output += chunk;
      if (!wasSaved && output.includes("verified first"))
        write("c.mjs", formatSpec("edited", 1, 5));
      const verdict = /^\w+ (slow|edited)(?=\/)/m.exec(output);
      if (verdict) resolve(verdict[0]);
    });
  });
  child.kill("SIGINT");
  await ended;
  expect(nextVerdict).toBe("violated edited");
});
