// Checks the default instances and the mutants of the specs that differ from the base commit.
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { PREVIOUS_RELEASE } from "../impl/processes/build-release.ts";
import {
  findBaseCommit,
  getSelectionSeed,
  listChangedPaths,
  listChangedSpecs,
  splitAtBudget,
} from "./changed-specs.ts";
import { estimateCost, listGroups, testGroup } from "./instance-groups.ts";

/** In the unit of `estimateCost`. */
const BUDGET = 12_000_000;
const SPECS = resolve(import.meta.dirname, "../../specs");

const changed = listChangedSpecs(SPECS, process.env.BASE_COMMIT || undefined);
const modules = await Promise.all(changed.map((file) => import(join(SPECS, file))));
const groupsBySpec = modules.map((exported) =>
  listGroups(exported).filter(
    ({ instance, mutants }) => instance.options.default !== false || mutants.length > 0,
  ),
);
const { selected, left } = splitAtBudget(
  groupsBySpec,
  estimateCost,
  BUDGET,
  getSelectionSeed(SPECS),
);

for (const group of selected) describe(group.instance.target, () => testGroup(group));

if (left.length > 0) {
  const targets = left.map(({ instance }) => instance.target).sort();
  process.stderr.write(
    `These instances of changed specs, and their mutants, are left to .ci/full: ${targets.join(", ")}\n`,
  );
}

test("splitAtBudget gives each spec a turn, and returns what does not fit", () => {
  expect(
    splitAtBudget(
      [
        [3, 1, 2],
        [50, 4],
      ],
      Number,
      8,
    ),
  ).toEqual({ selected: [1, 4, 2], left: [50, 3] });
});

test("splitAtBudget selects each check that fits the budget with some seed", () => {
  const select = (seed: number) =>
    splitAtBudget(
      [
        [5, 6],
        [7, 50],
      ],
      Number,
      8,
      seed,
    ).selected;
  expect([0, 1, 2, 3].map(select)).toEqual([[5], [7], [6], [5]]);
});

test("listChangedSpecs finds the specs that differ from the base, or all without that commit", () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-changed-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const identity = ["-c", "user.name=test", "-c", "user.email=test@example.com"];
  const git = (...args: string[]) =>
    execFileSync("git", [...identity, ...args], { cwd: folder, stdio: "pipe" });
  const commit = (file: string, text: string) => {
    writeFileSync(join(folder, file), text);
    git("add", ".");
    git("commit", "--no-gpg-sign", "-m", file);
  };
  git("init");
  commit("helper.ts", "1");
  commit("a.instances.ts", 'import "./helper.ts";');
  commit("b.instances.ts", "");
  commit("c.instances.ts", "");
  commit("helper.ts", "2");
  commit("notes.md", "");
  expect(findBaseCommit(folder)).toBe(PREVIOUS_RELEASE);
  expect(listChangedSpecs(folder, "HEAD~2")).toEqual(["a.instances.ts"]);
  expect(listChangedSpecs(folder, "HEAD")).toEqual([]);
  expect(listChangedSpecs(folder, "missing")).toHaveLength(3);
  const paths = ["helper.ts", "b.instances.ts"];
  expect(listChangedPaths(folder, paths, "HEAD~2")).toEqual(["helper.ts"]);
  expect(listChangedPaths(folder, paths, "missing")).toEqual(paths);
  git("update-ref", "refs/remotes/origin/main", "HEAD~3");
  expect(listChangedSpecs(folder)).toEqual(["a.instances.ts", "c.instances.ts"]);

  // A move is no change, but an edit after it is, and so is a file that Git does not know yet.
  git("mv", "helper.ts", "moved.ts");
  commit("a.instances.ts", 'import "./moved.ts";');
  expect(listChangedSpecs(folder, "HEAD~1")).toEqual([]);
  writeFileSync(join(folder, "moved.ts"), "3");
  writeFileSync(join(folder, "d.instances.ts"), "");
  expect(listChangedSpecs(folder, "HEAD~1")).toEqual(["a.instances.ts", "d.instances.ts"]);
});
