import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { expandWildcards } from "../../../checker/cli/wildcards.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";

const cwd = temporaryFolder("suite");
for (const name of ["b.ts", "a.ts", "arts", ".hidden.ts", "[id]/c.ts", "node_modules/x/d.ts"]) {
  const file = join(cwd, "specs", name);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, "");
}

test.each([
  ["specs\\*.ts", ["specs/a.ts", "specs/b.ts"]],
  [".\\specs\\?.TS", ["./specs/a.ts", "./specs/b.ts"]],
  ["specs/.*.ts", ["specs/.hidden.ts"]],
  ["specs/[id]*/c.ts", ["specs/[id]/c.ts"]],
  ["specs/*/", ["specs/[id]/", "specs/node_modules/"]],
  ["**/*.ts", ["specs/[id]/c.ts", "specs/a.ts", "specs/b.ts"]],
])("the pattern %s gives %j", (pattern, paths) => {
  expect(expandWildcards(pattern, cwd)).toEqual(paths);
});

test("an absolute pattern gives absolute paths", () => {
  expect(expandWildcards(`${cwd}/*/a.ts`, "/")).toEqual([`${cwd}/specs/a.ts`]);
});

test.each(["specs\\a.ts", "raft/3", "specs\\*.js", "missing/*.ts", "specs/a.ts#is it safe?"])(
  "the argument %s stays as it is",
  (argument) => expect(expandWildcards(argument, cwd)).toEqual([argument]),
);
