// Tests that an error is followed by the diagnostics of the project's TypeScript. The long suite
// repeats this with TypeScript 5, in test/peers/init-job.large.test.ts.
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { createProject } from "./create-project.ts";
import { runCli } from "./run-cli.ts";
import { ROOT, runCliProcess } from "./spawn-cli.ts";

const TYPESCRIPT = { "node_modules/typescript": `-> ${join(ROOT, "node_modules/typescript")}` };

/** The build for tests has no declarations, so the mistakes are in plain TypeScript. */
const createSpec = (effect: string, end = "") => `// @ts-ignore
import { boolean, instance, spec } from "quorate";
const flip = (on: boolean) => !on;
const lamp = () => spec({ name: "lamp", state: { on: boolean }, init: { on: false },
  actions: { toggle: { effect: (s: { on: boolean }) => { ${effect} } } } });
export const [a, b] = ["a", "b"].map((name) => instance(lamp, {}, { name }));
${end}`;
const CORRECT = "s.on = flip(s.on);";

test("the verdict error is followed once by the file's type errors, under the project's options", async () => {
  const cwd = createProject({
    ...TYPESCRIPT,
    "tsconfig.json":
      '{ "compilerOptions": { "paths": { "@types": ["./types.ts"] }, "rootDir": "src" }, "include": ["src"] }',
    "types.ts": "export type Name = string; export const unrelated: number = '';",
    "lamp.ts": createSpec("s.on.flip();", 'import type { Name } from "@types";'),
  });
  const { status, stderr } = await runCli(cwd, "check", "lamp.ts");
  expect(status).toBe(2);
  expect(stderr).toMatch(
    /^\nTypeScript finds these errors in lamp.ts:\n {2}lamp.ts:5:\d+: TS2339: Property 'flip' .*\n {4}> actions.*\n$/,
  );
  expect(readdirSync(join(cwd, "node_modules/.cache")).filter((name) => /tsc/.test(name))).toEqual(
    [],
  );
});

test("a load error is followed by type errors, even if the tsconfig.json is invalid", async () => {
  const cwd = createProject({
    ...TYPESCRIPT,
    "tsconfig.json": '{ "compilerOptions": { "types": ["absent"] } }',
    "lamp.ts": createSpec(CORRECT, "flip.twice();"),
  });
  const { stdout } = await runCli(cwd, "check", "lamp.ts", "--reporter", "junit");
  expect(stdout).toMatch(/<error .*lamp.ts:7:6: TS2339/s);
  expect((await runCli(cwd, "list", "lamp.ts")).stderr).toMatch(/cannot load.*TS2339/s);
});

test("the compiler is started after an error, and not by a check that passes", async () => {
  const cwd = createProject({
    "node_modules/typescript/package.json": "{}",
    "node_modules/typescript/bin/tsc": 'require("node:fs").writeFileSync("started", "");',
    "good.ts": createSpec(CORRECT),
    "bad.ts": createSpec("s.on.flip();"),
  });
  expect((await runCli(cwd, "check", "good.ts")).status).toBe(0);
  expect(existsSync(join(cwd, "started"))).toBe(false);
  expect(await runCli(cwd, "check", "bad.ts")).toMatchObject({ status: 2, stderr: "" });
  expect(existsSync(join(cwd, "started"))).toBe(true);
});

// Loading a scenario replaces the timers for good, so these checks get their own processes.
test("the compiler is started after a wrong call in a scenario, and not after a refusal", async () => {
  const createScenario = (call: string) => `import { scenario } from "quorate/async";
    export const main = scenario(async (world) => void ${call});`;
  const cwd = createProject({
    "node_modules/typescript/package.json": "{}",
    "node_modules/typescript/bin/tsc": 'require("node:fs").writeFileSync("started", "");',
    "server.cjs": 'require("node:v8").writeHeapSnapshot()',
    "refused.mjs": createScenario('world.app("a", "server.cjs")'),
    "wrong.mjs": createScenario('world.app("a", "server.cjs", { environment: {} })'),
  });
  const { stdout } = await runCliProcess(cwd, "check", "./refused.mjs");
  expect([stdout, existsSync(join(cwd, "started"))]).toEqual([
    expect.stringContaining("stand-in"),
    false,
  ]);
  expect((await runCliProcess(cwd, "check", "./wrong.mjs")).status).toBe(2);
  expect(existsSync(join(cwd, "started"))).toBe(true);
});
