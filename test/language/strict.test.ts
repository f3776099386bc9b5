import { execFile } from "node:child_process";
import { readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";

const ROOT = resolve(import.meta.dirname, "../..");
const OPTIONS =
  "--noEmit --strict --target es2022 --module nodenext --allowImportingTsExtensions --skipLibCheck --types node";

test("the type tests compile with only --strict, without this project's other options", async () => {
  const files = readdirSync(import.meta.dirname).filter((file) => file.endsWith(".types.ts"));
  expect(files.length).toBeGreaterThan(2);
  const paths = files.map((file) => join(import.meta.dirname, file));
  const compiler = join(ROOT, "node_modules/typescript/bin/tsc");
  const args = [compiler, "--ignoreConfig", ...OPTIONS.split(" "), "--pretty", "false", ...paths];
  const output = await promisify(execFile)(process.execPath, args, { cwd: ROOT })
    .then(({ stdout }) => stdout)
    .catch(({ stdout }: { stdout: string }) => stdout);
  expect(output).toBe("");
});
