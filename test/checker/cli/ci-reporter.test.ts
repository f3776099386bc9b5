import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { calledWith } from "./called.ts";
import { counters, type Ended, top } from "./quorate.ts";

type Environment = Parameters<typeof calledWith>[0];

/** Runs `check` in a folder below the top of the repository, as a step on GitHub Actions may. */
const check = (environment: Environment, ...args: string[]) =>
  checkOf("violated", environment, ...args);
const checkOf = (name: string, environment: Environment, ...args: string[]): Promise<Ended> => {
  const variables = {
    GITHUB_WORKSPACE: undefined,
    GITHUB_STEP_SUMMARY: undefined,
    NO_COLOR: "1",
    ...environment,
  };
  return calledWith(
    variables,
    `${top}/node_modules/.cache`,
    "check",
    `${counters}#${name}`,
    ...args,
  );
};
const github = { GITHUB_ACTIONS: "true", GITHUB_WORKSPACE: top };
const annotation =
  /^::error file=test\/checker\/cli\/specs\/counters\.ts,line=\d+,title=counters\/violated%3A \w+::/m;
const lastLine = /^violated counters\/violated /m;

test("GitHub Actions gets annotations and a summary beside the normal output, and others do not", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-summary-"));
  const summary = join(folder, "summary.md");
  const { status, stdout } = await check({ ...github, GITHUB_STEP_SUMMARY: summary });
  expect(readFileSync(summary, "utf8")).toMatch(/^### quorate check: 0 of 1 as recorded\n/);
  rmSync(folder, { recursive: true });
  expect(status).toBe(1);
  expect(stdout).toMatch(lastLine);
  expect(stdout).toMatch(annotation);
  expect((await check({})).stdout).not.toContain("::error");
});

test("a deadlock is marked where the spec begins", async () => {
  expect((await checkOf("deadlocked", github)).stdout).toMatch(
    /^::error file=test\/checker\/cli\/specs\/counters\.ts,line=\d+,title=counters\/deadlocked%3A deadlock::/m,
  );
});

test("a document has stdout for itself", async () => {
  const junit = await check(github, "--reporter", "junit");
  expect(junit.status).toBe(1);
  expect(junit.stdout).toMatch(/^<\?xml [\s\S]*<failure [\s\S]*<\/testsuites>\n$/);
  expect(junit.stderr).toMatch(lastLine);
  expect(junit.stderr).toMatch(annotation);
  expect(JSON.parse((await check({}, "--reporter", "sarif")).stdout).runs[0].results).toHaveLength(
    1,
  );
});

test("another reporter, and two documents at once, are refused", async () => {
  expect(await check({}, "--reporter", "tap")).toMatchObject({
    status: 2,
    stderr: expect.stringContaining("Allowed choices are github, junit, sarif."),
  });
  expect(await check({}, "--reporter", "junit", "--json")).toMatchObject({
    status: 2,
    stderr: expect.stringContaining("Use only one of them"),
  });
});
