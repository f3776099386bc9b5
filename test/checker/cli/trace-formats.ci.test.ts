// Tests --format, which prints a counterexample for another tool. A replay "confirms" a trace if
// the spec still allows it, and "refutes" it otherwise. `counters` is the path of a small spec
// whose exports are named after their results, such as `#good` and `#violated`.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { ONE_AT_A_TIME, runCli } from "./run-cli.ts";
import { counters } from "./spawn-cli.ts";

const cwd = temporaryFolder("suite");

test("replay --format prints a diagram of a confirmed trace, but not of a refuted one", async () => {
  const { stdout } = await runCli(cwd, "check", `${counters}#violated`);
  const [, file] = /quorate replay (\S+)/.exec(stdout) ?? [];
  const drawn = await runCli(cwd, "replay", file, "--format", "mermaid");
  expect(drawn).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/^sequenceDiagram\n[\s\S]*violated: \w+\n$/),
  });
  expect(drawn.stderr).toMatch(/^confirmed /);

  const run = JSON.parse(readFileSync(join(cwd, file), "utf8"));
  const steps = [run.steps[0], ...run.steps.slice(2)];
  writeFileSync(join(cwd, ".quorate/changed.json"), JSON.stringify({ ...run, steps }));
  const refuted = await runCli(cwd, "replay", ".quorate/changed.json", "--format", "mermaid");
  expect(refuted).toMatchObject({
    status: 1,
    stdout: "",
    stderr: expect.stringMatching(/^refuted /m),
  });
  expect((await runCli(cwd, "replay", file, "--format", "svg")).stderr).toContain(
    "Allowed choices are text, json, mermaid, dot, itf, shiviz, tla.",
  );
});

test("check prints the first counterexample for another tool, and the report on stderr", async () => {
  const { stdout, stderr } = await runCli(cwd, "check", `${counters}#violated`, "--format", "itf");
  expect(stderr).toMatch(/^violated /m);
  writeFileSync(join(cwd, "run.itf.json"), stdout);
  expect((await runCli(cwd, "replay", "run.itf.json")).stdout).toMatch(/^confirmed /m);
  const both = await runCli(cwd, "check", `${counters}#violated`, "--format", "dot", "--json");
  expect(both).toMatchObject({
    status: 2,
    stderr: expect.stringContaining("both print to stdout. Use only one of them."),
  });
});

test("check --json saves the trace and gives its path", async () => {
  const { saved } = JSON.parse(
    (await runCli(cwd, "check", `${counters}#violated`, "--json")).stdout,
  );
  expect((await runCli(cwd, "replay", saved[0])).stdout).toMatch(/^confirmed /m);
});

test("check --format prints no trace if nothing is violated", async () => {
  const { stdout, stderr } = await runCli(cwd, "check", `${counters}#good`, "--format", "dot");
  expect(stdout).toBe("");
  expect(stderr).toContain(
    "no property is violated, so there is no trace to print as dot. To print",
  );
});

const GOOD_RUN = ["check", "two-phase-commit/2", "--property", "everyoneCommits"];

test.each([
  ["mermaid", /tmCommit[\s\S]*reached: everyoneCommits\n$/],
  ["dot", /reached: everyoneCommits\\l", color=darkgreen/],
  ["json", /"kind": "witness"[\s\S]*"action": "tmCommit"/],
  ["itf", /"action":"tmCommit\(\)"/],
  ["shiviz", /^5 tmCommit\(\)$/m],
  ["tla", /5 tmCommit\(\)/],
])("check --property prints the run to a witness as %s", async (format, pattern) => {
  const { status, stdout } = await runCli(cwd, ...GOOD_RUN, "--format", format);
  expect([status, stdout]).toEqual([0, expect.stringMatching(pattern)]);
});

test("the run to a witness is printed, drawn and replayed as a success", async () => {
  const { stdout } = await runCli(cwd, ...GOOD_RUN, "--html", "good.html");
  expect(stdout).toMatch(/✓ the witness everyoneCommits is reached\n[\s\S]*\nverified .*\n$/);
  expect(readFileSync(join(cwd, "good.html"), "utf8")).toContain('"kind":"witness"');
  const [, file] = /quorate replay (\S+)/.exec(stdout) ?? [];
  expect((await runCli(cwd, "replay", file)).stdout).toMatch(/✓[\s\S]*^confirmed /m);
});

test("a later target's counterexample is exported in place of the run to a witness", async () => {
  const targets = ["three-phase-commit/2", "three-phase-commit/partition"];
  const properties = ["--property", "everyoneCommits", "--property", "consistent"];
  const { stdout } = await runCli(
    cwd,
    "check",
    ...targets,
    ...properties,
    "--format",
    "mermaid",
    ONE_AT_A_TIME,
  );
  expect(stdout.match(/sequenceDiagram|reached: .*|violated: .*/g)).toEqual([
    "sequenceDiagram",
    "violated: consistent",
  ]);
});
