// Node loads the compiled source itself, so `vi.mock` would silently have no effect on it.
import { expect, test } from "vitest";
import { SOURCE_TESTS } from "../built-imports.ts";
import { listProjectFiles, readProjectFile } from "./project-files.ts";

test("every test that mocks a module lets Vitest load the code that imports it", () => {
  const mocking = listProjectFiles()
    .filter((file) => /(?<!\.large)\.test\.ts$/.test(file))
    .filter((file) => /^\s*vi\.(mock|doMock)\(/m.test(readProjectFile(file)));
  const others = mocking.filter(
    (file) => !SOURCE_TESTS.includes(file) && !file.startsWith("test/impl/services/cluster/"),
  );
  // vitest.config.ts inlines the one module that this file needs.
  expect(others, "Add the file to SOURCE_TESTS").toEqual(["test/checker/cli/check-target.test.ts"]);
});
