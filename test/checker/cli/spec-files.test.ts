// Tests how a folder, or a missing target, is resolved to spec files.

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { findTargets } from "../../../checker/cli/targets/find-targets.ts";
import { findProjectSpecFiles, findSpecFiles } from "../../../checker/cli/targets/spec-files.ts";
import { createTargetSources } from "../../../checker/cli/targets/target-sources.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";

const language = JSON.stringify(join(import.meta.dirname, "../../../specs/language/index.ts"));
const lamp = `import { boolean, instance, spec } from ${language};
const lamp = () => spec({ name: "lamp", state: { on: boolean }, init: { on: false }, actions: {} });
export const one = instance(lamp, {}, { name: "one" });
export const slow = instance(lamp, {}, { name: "slow", default: false });
`;
/** This module fails the test if it is imported. */
const server = `throw new Error("a server was started"); export const port = 1;`;

const folder = temporaryFolder("suite");
const write = (file: string, text: string) => writeFileSync(join(folder, file), text);
const findNames = async (...targets: string[]) =>
  (await findTargets({ targets }, createTargetSources(join(folder, "specs")))).map(
    ({ target }) => target,
  );

beforeAll(() => {
  for (const inner of ["specs", "node_modules", "empty"]) mkdirSync(join(folder, inner));
  write("package.json", `{ "name": "mine", "type": "module" }`);
  write("server.ts", server);
  write("specs/lamp.ts", lamp);
  write("specs/lamp.test.ts", lamp);
  write("node_modules/lamp.ts", lamp);
});

test("files that export instances are found, and no others", () => {
  expect(findSpecFiles(folder)).toEqual([join(folder, "specs/lamp.ts")]);
  expect(findProjectSpecFiles(join(folder, "specs"))).toEqual([join(folder, "specs/lamp.ts")]);
});

test("a folder resolves to the default instances in it", async () => {
  expect(await findNames("..")).toEqual(["lamp/one"]);
  await expect(findNames("../empty/")).rejects.toThrow("no file in ../empty/ exports an instance");
  await expect(findNames("./none")).rejects.toThrow("no such folder: ./none");
});

test('no target selects the project\'s specs, and "catalogue" selects the catalogue', async () => {
  expect(await findNames()).toEqual(["lamp/one"]);
  expect(await findNames("catalogue")).toContain("two-phase-commit/3");
});

test("Quorate's own repository has no project specs", () => {
  expect(findProjectSpecFiles(import.meta.dirname)).toEqual([]);
});
