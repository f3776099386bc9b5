// Tests how `npm run conformance:coverage` merges and prints the branch coverage of several runs.
import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { formatCoverageTable, listBranches, mergeRuns } from "./branches.ts";

/** A report in Istanbul's format, whose key `b` maps each branch point to the hits of its arms. */
const run = (hitsInA: readonly number[], hitsInB: readonly number[]) =>
  listBranches({
    "/src/core/b.ts": { b: { 0: hitsInB } },
    "/src/core/a.ts": { b: { 10: [0], 9: hitsInA } },
    "/src/core/none.ts": { b: {} },
  });

test("listBranches marks each branch as taken or not, in source order", () => {
  expect([...run([1, 0], [3])]).toEqual([
    ["core/a.ts", [true, false, false]],
    ["core/b.ts", [true]],
  ]);
});

test("mergeRuns unites the taken branches, and the table has the coverage of each run", () => {
  const [tours, simulation] = [run([1, 0], [0]), run([0, 2], [0])];
  const any = mergeRuns([tours, simulation]);
  expect(any.get("core/a.ts")).toEqual([true, true, false]);
  expect(formatCoverageTable({ tours, simulation, any }).split("\n")).toEqual([
    "                             branches       tours  simulation         any",
    "core                                4        25 %        25 %        50 %",
    "  a.ts                              3        33 %        33 %        66 %",
    "  b.ts                              1         0 %         0 %         0 %",
  ]);
  expect(() => mergeRuns([tours, run([0], [0])])).toThrow("core/a.ts has changed between the runs");
});

/** Measuring coverage takes minutes, so this checks only the file names. */
test("the recorded coverage table lists only files that exist", () => {
  const recorded = readFileSync(
    new URL("../golden/conformance-coverage.txt", import.meta.url),
    "utf8",
  ).split("\n");
  const existing = ["commit/two-phase-commit", "replication/quorum-store"].flatMap((core) =>
    readdirSync(new URL(`../../impl/${core}/`, import.meta.url)),
  );
  const listed = recorded.flatMap((line) => /^ {2}(\S+\.ts) /.exec(line)?.[1] ?? []);
  expect(listed.length).toBeGreaterThan(20);
  expect(listed.filter((file) => !existing.includes(file))).toEqual([]);
});
