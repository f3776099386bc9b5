// What is meant by a folder, and by no target at all.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { findTargets } from "../../../checker/cli/targets/find-targets.ts";
import { findProjectSpecFiles, findSpecFiles } from "../../../checker/cli/targets/spec-files.ts";
import { createTargetSources } from "../../../checker/cli/targets/target-sources.ts";

const language = JSON.stringify(join(import.meta.dirname, "../../../specs/language/index.ts"));
const lamp = `import { boolean, instance, spec } from ${language};
const lamp = () => spec({ name: "lamp", state: { on: boolean }, init: { on: false }, actions: {} });
export const one = instance(lamp, {}, { name: "one" });
export const slow = instance(lamp, {}, { name: "slow", default: false });
`;
/** Whoever imports this is found out. */
const server = `throw new Error("a server was started"); export const port = 1;`;

let folder: string;
const write = (file: string, text: string) => writeFileSync(join(folder, file), text);
const named = async (...targets: string[]) =>
  (await findTargets({ targets }, createTargetSources(join(folder, "specs")))).map(
    ({ target }) => target,
  );

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-own-"));
  for (const inner of ["specs", "node_modules", "empty"]) mkdirSync(join(folder, inner));
  write("package.json", `{ "name": "mine", "type": "module" }`);
  write("server.ts", server);
  write("specs/lamp.ts", lamp);
  write("specs/lamp.test.ts", lamp);
  write("node_modules/lamp.ts", lamp);
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test("files that export instances are found, and no others", () => {
  expect(findSpecFiles(folder)).toEqual([join(folder, "specs/lamp.ts")]);
  expect(findProjectSpecFiles(join(folder, "specs"))).toEqual([join(folder, "specs/lamp.ts")]);
});

test("a folder stands for the default instances in it", async () => {
  expect(await named("..")).toEqual(["lamp/one"]);
  await expect(named("../empty/")).rejects.toThrow("no file in ../empty/ exports an instance");
  await expect(named("./none")).rejects.toThrow("no such folder: ./none");
});

test("without a target the project's own specs are meant, and the catalogue goes by its name", async () => {
  expect(await named()).toEqual(["lamp/one"]);
  expect(await named("catalogue")).toContain("two-phase-commit/3");
});

test("in a clone of Quorate the catalogue is meant", () => {
  expect(findProjectSpecFiles(import.meta.dirname)).toEqual([]);
});
