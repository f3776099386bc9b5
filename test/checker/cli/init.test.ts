import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { called } from "./called.ts";

test("init writes what is not there, for the package manager in use, and keeps the rest", async () => {
  const cwd = mkdtempSync(join(tmpdir(), "quorate-init-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  expect(await called(cwd, "init")).toMatchObject({
    status: 2,
    stderr: expect.stringContaining("no package.json"),
  });
  writeFileSync(join(cwd, "package.json"), JSON.stringify({ devDependencies: { vitest: "^4" } }));
  writeFileSync(join(cwd, "pnpm-lock.yaml"), "");
  const first = await called(cwd, "init");
  expect(first).toMatchObject({ status: 0, stderr: "" });
  expect(first.stdout.match(/^written/gm)).toHaveLength(5);
  expect(readFileSync(join(cwd, ".github/workflows/specs.yml"), "utf8")).toContain(
    "pnpm exec quorate check ./specs",
  );
  expect(readFileSync(join(cwd, "pnpm-workspace.yaml"), "utf8")).toBe(
    "allowBuilds:\n  esbuild: false\n",
  );
  writeFileSync(join(cwd, "specs/lock.ts"), "mine");
  writeFileSync(join(cwd, "pnpm-workspace.yaml"), "packages: []\n");
  const second = await called(cwd, "init");
  expect(second.stdout.match(/^kept/gm)).toHaveLength(5);
  expect(second.stdout).toContain("add this to pnpm-workspace.yaml");
  expect(readFileSync(join(cwd, "specs/lock.ts"), "utf8")).toBe("mine");
});

test("without vitest the test is for Node's own runner, and what comes next can be typed as it stands", async () => {
  const cwd = mkdtempSync(join(tmpdir(), "quorate-init-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, "package.json"), "{}");
  expect((await called(cwd, "init", "protocols")).stdout).toMatch(
    /\nnext: npx quorate check \.\/protocols\n$/,
  );
  expect(readFileSync(join(cwd, "protocols/lock.test.ts"), "utf8")).toContain(
    "npx tsx --test protocols/lock.test.ts",
  );
  // Who leaves out the path is told where the file is.
  writeFileSync(join(cwd, "mine.ts"), "");
  expect((await called(cwd, "check", "mine")).stderr).toContain(
    'unknown protocol "mine"; did you mean ./mine.ts',
  );
});
