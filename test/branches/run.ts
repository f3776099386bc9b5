/**
 * Prints the branch coverage of the protocols in each conformance mode. By default, `npm run
 * conformance:coverage` runs only the tours. Add `-- tours exploration simulation` for all modes,
 * which takes minutes. UPDATE_GOLDEN=1 then writes test/golden/conformance-coverage.txt.
 */
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  type Coverage,
  formatCoverageTable,
  listBranches,
  mergeRuns,
  type TakenBranches,
} from "./branches.ts";

const CORES = ["impl/commit/two-phase-commit", "impl/replication/quorum-store"];
/** Each mode selects rows of the conformance tables by their titles. */
const MODES: Readonly<Record<string, string>> = {
  tours: "toured:",
  exploration: "(explored|followed):",
  simulation: "simulated:",
};

const root = new URL("../../", import.meta.url);

/** @throws Error if a test fails, because its coverage would be incomplete. */
const measureCoverage = (mode: string): ReadonlyMap<string, TakenBranches> => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-coverage-"));
  try {
    const vitest = new URL("node_modules/vitest/vitest.mjs", root).pathname;
    const args = ["run", "--config", "test/vitest.config.ts", "-t", MODES[mode]];
    const tests = CORES.map((core) => `test/${core}/conformance.test.ts`);
    const missing = tests.find((file) => !existsSync(new URL(file, root)));
    if (missing !== undefined)
      throw new Error(`${missing} does not exist, so its branches would count as not taken`);
    const coverage = [
      "--coverage.enabled",
      ...CORES.map((core) => `--coverage.include=${core}/*.ts`),
      ...["test/**", "**/*mapping.ts"].map((pattern) => `--coverage.exclude=${pattern}`),
      "--coverage.reporter=json",
      `--coverage.reportsDirectory=${folder}`,
    ];
    // Collecting coverage slows the tests down.
    const { status } = spawnSync(
      process.execPath,
      [vitest, ...args, ...tests, ...coverage, "--testTimeout=900000"],
      {
        cwd: root,
        // The tests must not rewrite their own golden files.
        env: { ...process.env, UPDATE_GOLDEN: "", CONFORMANCE: "coverage" },
        stdio: ["ignore", "ignore", "inherit"],
      },
    );
    if (status !== 0) throw new Error(`the tests of ${mode} fail: ${tests.join(", ")}`);
    return listBranches(
      JSON.parse(readFileSync(join(folder, "coverage-final.json"), "utf8")) as Coverage,
    );
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
};

const main = (modes: readonly string[]): void => {
  const unknown = modes.find((mode) => !Object.hasOwn(MODES, mode));
  if (unknown !== undefined)
    throw new RangeError(`there is no mode ${unknown}; there are ${Object.keys(MODES).join(", ")}`);
  const runs = Object.fromEntries(modes.map((mode) => [mode, measureCoverage(mode)]));
  const table = formatCoverageTable(
    modes.length > 1 ? { ...runs, any: mergeRuns(Object.values(runs)) } : runs,
  );
  process.stdout.write(`${table}\n`);
  if (process.env.UPDATE_GOLDEN && modes.length === Object.keys(MODES).length) {
    writeFileSync(new URL("test/golden/conformance-coverage.txt", root), `${table}\n`);
  }
};

main(process.argv.length > 2 ? process.argv.slice(2) : ["tours"]);
