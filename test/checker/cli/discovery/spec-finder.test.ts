// Tests which files count as specs and scenarios. Nothing is loaded here: layouts.ci.test.ts checks
// that the real loader agrees.
import { join, relative } from "node:path";
import { expect, test } from "vitest";
import { findScenarioFiles, findSpecFiles } from "../../../../checker/cli/targets/spec-files.ts";
import { createProject } from "../create-project.ts";
import { APPLICATION_LAYOUTS, LIBRARY, SPEC_LAYOUTS } from "./layouts.ts";

test.for(Object.keys(SPEC_LAYOUTS))("a spec is found through %s", (name) => {
  const project = createProject({ ...LIBRARY, ...SPEC_LAYOUTS[name] });
  expect(findSpecFiles(join(project, "specs"))).toEqual([expect.stringMatching(/specs.it\./)]);
});

test.for(Object.keys(APPLICATION_LAYOUTS))("%s is not taken for a spec", (name) => {
  const folder = join(createProject({ ...LIBRARY, ...APPLICATION_LAYOUTS[name] }), "specs");
  expect([...findSpecFiles(folder), ...findScenarioFiles(folder)]).toEqual([]);
});

test("a spec is found through helpers that are declared after their use", () => {
  const project = createProject({
    ...LIBRARY,
    "specs/it.ts": 'export { two } from "../lib/hoisted.ts";',
    "lib/hoisted.ts": `import { gateFor } from "./sizes.ts";
      export const two = outer();
      function outer() { return inner(); }
      function inner() { return gateFor(2); }`,
  });
  expect(findSpecFiles(join(project, "specs"))).toEqual([join(project, "specs/it.ts")]);
});

test("an index file that only passes on the instances of the folder is not loaded", () => {
  const project = createProject(LIBRARY);
  expect(findSpecFiles(project)).toEqual([join(project, "lib/sizes.ts")]);
});

test("a spec is found despite a syntax error, a missing import of instance, or a cycle", () => {
  const project = createProject({
    ...LIBRARY,
    "specs/cycle.ts": 'export { two } from "./other.ts"; export * from "../lib/sizes.ts";',
    "specs/forgetful.ts": 'import { gate } from "../lib/gate.ts"; export default instance(gate);',
    "specs/other.ts": 'export * from "./cycle.ts";',
    "specs/unfinished.ts": 'import { spec } from "quorate"; export const model = () => spec({',
  });
  expect(findSpecFiles(join(project, "specs"))).toHaveLength(4);
});

test("a scenario is found by what it exports, or by its name if it reaches quorate/async", () => {
  const project = createProject({
    "helper.ts":
      'import { scenario } from "quorate/async"; export const race = (run) => scenario(run);',
    "a.scenario.ts": 'import { race } from "./helper.ts"; export const a = keep(race(() => {}));',
    "b.ts": 'import { race } from "./helper.ts"; export const b = race(() => {});',
    "other-tool.scenario.ts": "export const c = scenario();",
    "script.ts":
      'import { explore, scenario } from "quorate/async"; export default explore(scenario());',
  });
  expect(findScenarioFiles(project).map((path) => relative(project, path))).toEqual([
    "a.scenario.ts",
    "b.ts",
  ]);
});
