// Compares the search for specs with the real loader, and with the catalogue.
import { basename, join } from "node:path";
import { expect, test } from "vitest";
import { findSpecFiles } from "../../../../checker/cli/targets/spec-files.ts";
import { catalogue } from "../../../../specs/index.ts";
import { createProject, writeFiles } from "../create-project.ts";
import { ONE_AT_A_TIME } from "../run-cli.ts";
import { omitProgress, ROOT, runCliProcess } from "../spawn-cli.ts";
import { LIBRARY, SPEC_LAYOUTS } from "./layouts.ts";

test("check finds the violation in every layout", async () => {
  // One process loads them all. Their own aliases must win over those of the working directory.
  const project = createProject({
    "tsconfig.json": '{ "compilerOptions": { "paths": { "@/*": ["./other/*"] } } }',
    "other/sizes.ts": 'throw new Error("the wrong alias was used");',
  });
  const folders = Object.values(SPEC_LAYOUTS).map((files, i) => {
    const folder = `layout${i}`;
    writeFiles(join(project, folder), { ...LIBRARY, ...files });
    return `./${folder}/specs`;
  });
  const { stdout, stderr } = await runCliProcess(project, "check", ...folders, ONE_AT_A_TIME);
  expect(omitProgress(stderr)).toBe("");
  expect(stdout.match(/^violated gate\/2 /gm)).toHaveLength(folders.length);
});

test("the instances of every protocol in the catalogue are found", () => {
  const found = findSpecFiles(join(ROOT, "specs")).map((path) => basename(path));
  expect(found).toEqual(
    expect.arrayContaining(catalogue.map(({ protocol }) => `${protocol}.instances.ts`)),
  );
});
