import { realpathSync } from "node:fs";
import { basename, join } from "node:path";
import { expect, test } from "vitest";
import * as main from "../../../checker/index.ts";
import { listPlainModules } from "../../../checker/loader/plain-modules.ts";
import * as language from "../../../specs/language/index.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { writeFiles } from "../cli/create-project.ts";

const HELPERS = {
  "rules.ts": 'export * from "./sizes.js";',
  "sizes.ts": "export const size = 1;",
  "cycle.ts": 'import "./spec.ts";',
  "lazy.ts": "export const load = (name) => import(name);",
  "twin.ts": "",
  "twin.js": "",
};

const listModules = (source: string) => {
  const folder = realpathSync(temporaryFolder());
  writeFiles(folder, { ...HELPERS, "spec.ts": source });
  return listPlainModules(join(folder, "spec.ts"));
};

const listNames = (source: string) => listModules(source)?.map(({ path }) => basename(path));

test.for([
  ["{ spec, ids as names, type Result }", "quorate/language"],
  ["{ spec, check }", "quorate"],
  ["{ check as spec }", "quorate"],
  ["{ misspelled }", "quorate"],
  ["* as q", "quorate"],
])("an import of %s loads %s", ([names, name]) =>
  expect(listModules(`import ${names} from "quorate";`)).toMatchObject([
    { entryPoints: [{ name }] },
  ]),
);

test("the main entry point has each name of the language, with the same value", () => {
  for (const [name, value] of Object.entries(language)) expect(Reflect.get(main, name)).toBe(value);
});

test("helpers are listed once, before the files that import them", () => {
  const names = listNames('import "./rules"; import { size } from "./sizes.ts";');
  expect(names).toEqual(["sizes.ts", "rules.ts", "spec.ts"]);
});

test.for([
  '// import, require, await, class\nconst text = "export default";',
  'import * as q from "quorate"; import assert from "node:assert"; import type { T } from "zod";',
  "const seat = { class: 1, require: 2, default: import.meta.url }; seat.require;",
])("%j is plain", (source) => expect(listNames(source)).toEqual(["spec.ts"]));

test.for([
  'import "zod";',
  'import "./cycle.ts";',
  'import "./lazy.ts";',
  'import "./twin.js";',
  'import "./missing.ts";',
  'require("./rules");',
  "await 1;",
  "class Seat {}",
  "export default 1;",
  "const one = 1; export { one as default };",
  "import.meta.dirname;",
  "const = ;",
])("%j needs the full loader", (source) => expect(listNames(source)).toBeUndefined());
