// Tests the output of `quorate check` for CI systems. `counters` is the path of a small spec whose
// exports are named after their results, such as `#good` and `#violated`.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { runCliWithEnv } from "./run-cli.ts";
import { type CliResult, counters, ROOT } from "./spawn-cli.ts";

type Environment = Parameters<typeof runCliWithEnv>[0];

/** Runs `check` in a folder below the top of the repository, as a step on GitHub Actions may. */
const check = (environment: Environment, ...args: string[]) =>
  checkExport("violated", environment, ...args);
const checkExport = (
  name: string,
  environment: Environment,
  ...args: string[]
): Promise<CliResult> => {
  const variables = {
    GITHUB_WORKSPACE: undefined,
    GITHUB_STEP_SUMMARY: undefined,
    NO_COLOR: "1",
    ...environment,
  };
  return runCliWithEnv(
    variables,
    `${ROOT}/node_modules/.cache`,
    "check",
    `${counters}#${name}`,
    ...args,
  );
};
const github = { GITHUB_ACTIONS: "true", GITHUB_WORKSPACE: ROOT };
const annotation =
  /^::error file=test\/checker\/cli\/specs\/counters\.ts,line=\d+,title=counters\/violated%3A \w+::/m;
const lastLine = /^violated counters\/violated /m;

test("check writes annotations and a summary on GitHub Actions, and not elsewhere", async () => {
  const folder = temporaryFolder();
  const summary = join(folder, "summary.md");
  const { status, stdout } = await check({ ...github, GITHUB_STEP_SUMMARY: summary });
  expect(readFileSync(summary, "utf8")).toMatch(/^### quorate check: 0 of 1 passed\n/);
  expect(status).toBe(1);
  expect(stdout).toMatch(lastLine);
  expect(stdout).toMatch(annotation);
  expect((await check({})).stdout).not.toContain("::error");
});

test("a deadlock is annotated in the spec's file", async () => {
  expect((await checkExport("deadlocked", github)).stdout).toMatch(
    /^::error file=test\/checker\/cli\/specs\/counters\.ts,line=\d+,title=counters\/deadlocked%3A deadlock::/m,
  );
});

test("JUnit and SARIF go to stdout, and the normal output to stderr", async () => {
  const junit = await check(github, "--reporter", "junit");
  expect(junit.status).toBe(1);
  expect(junit.stdout).toMatch(/^<\?xml [\s\S]*<failure [\s\S]*<\/testsuites>\n$/);
  expect(junit.stderr).toMatch(lastLine);
  expect(junit.stderr).toMatch(annotation);
  expect(JSON.parse((await check({}, "--reporter", "sarif")).stdout).runs[0].results).toHaveLength(
    1,
  );
});

test("check rejects an unknown reporter, and a reporter together with --json", async () => {
  expect(await check({}, "--reporter", "tap")).toMatchObject({
    status: 2,
    stderr: expect.stringContaining("Allowed choices are github, junit, sarif."),
  });
  expect(await check({}, "--reporter", "junit", "--json")).toMatchObject({
    status: 2,
    stderr: expect.stringContaining("Use only one of them"),
  });
});

test("--html creates a missing folder, and rejects an impossible path before the search", async () => {
  const page = join(temporaryFolder(), "reports", "trace.html");
  expect((await check({}, "--html", page)).status).toBe(1);
  expect(readFileSync(page, "utf8")).toContain("counters/violated");
  expect(await check({}, "--html", join(page, "trace.html"))).toMatchObject({
    status: 2,
    stdout: "",
    stderr: expect.stringContaining("--html: cannot write"),
  });
});
