// A spec that imports only Quorate is loaded by a shortcut. Importing anything else selects the full
// TypeScript loader, so these tests add such an import, and expect the same outcome.
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { builtCommand } from "../../build.setup.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { runCliProcess } from "./spawn-cli.ts";

/** Its effect throws its own compiled text, so the output shows that text and the source line. */
const SPEC = `import { equal, instance, range, spec } from "quorate";
enum Size { Small = 1 }
const effect = (s: { n: number }) => {
  const isSmall = (n?: number) => equal(n ?? 0, Size.Small);
  if (isSmall(s.n++)) throw new Error("é " + String(effect));
};
export const one = instance(
  () => spec({ name: "count", state: { n: range(0, 3) }, init: { n: 0 }, actions: { add: { effect } } }),
  {},
);
`;

const checkFile = async (type: string, source: string) => {
  const cwd = temporaryFolder();
  mkdirSync(join(cwd, "node_modules"));
  symlinkSync(join(builtCommand, "../../../.."), join(cwd, "node_modules/quorate"));
  writeFileSync(join(cwd, "package.json"), JSON.stringify({ type }));
  writeFileSync(join(cwd, "count.ts"), source);
  const { stdout } = await runCliProcess(cwd, "check", "count.ts");
  return stdout.replace(/seconds=\S+/, "");
};

test.for(["module", "commonjs"])(
  "both loaders give the same code and lines in a %s project",
  async (type) => {
    const output = await checkFile(type, SPEC);
    expect(output).toMatch(/isSmall=.*count\.ts:5/s);
    expect(await checkFile(type, `${SPEC}import "node:os";`)).toBe(output);
  },
);
