import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { called } from "./called.ts";
import { counters } from "./quorate.ts";

const cwd = mkdtempSync(join(tmpdir(), "quorate-diagram-"));
afterAll(() => rmSync(cwd, { recursive: true }));

test("a saved run is drawn on stdout, and one that is refuted is not", async () => {
  const { stdout } = await called(cwd, "check", `${counters}#violated`);
  const [, file] = /quorate replay (\S+)/.exec(stdout) ?? [];
  const drawn = await called(cwd, "replay", file, "--format", "mermaid");
  expect(drawn).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/^sequenceDiagram\n[\s\S]*violated: \w+\n$/),
  });
  expect(drawn.stderr).toMatch(/^confirmed /);

  const run = JSON.parse(readFileSync(join(cwd, file), "utf8"));
  const steps = [run.steps[0], ...run.steps.slice(2)];
  writeFileSync(join(cwd, ".quorate/changed.json"), JSON.stringify({ ...run, steps }));
  const refuted = await called(cwd, "replay", ".quorate/changed.json", "--format", "mermaid");
  expect(refuted).toMatchObject({
    status: 1,
    stdout: "",
    stderr: expect.stringMatching(/^refuted /m),
  });
  expect((await called(cwd, "replay", file, "--format", "svg")).stderr).toContain(
    "Allowed choices are text, json, mermaid, dot, itf, shiviz, tla.",
  );
});

test("check prints the first counterexample for another tool, and the report on stderr", async () => {
  const { stdout, stderr } = await called(cwd, "check", `${counters}#violated`, "--format", "itf");
  expect(stderr).toMatch(/^violated /m);
  writeFileSync(join(cwd, "run.itf.json"), stdout);
  expect((await called(cwd, "replay", "run.itf.json")).stdout).toMatch(/^confirmed /m);
  const both = await called(cwd, "check", `${counters}#violated`, "--format", "dot", "--json");
  expect(both).toMatchObject({
    status: 2,
    stderr: expect.stringContaining("both print to stdout. Use only one of them."),
  });
});

test("with --json the run is saved, too, and the line says where", async () => {
  const { saved } = JSON.parse(
    (await called(cwd, "check", `${counters}#violated`, "--json")).stdout,
  );
  expect((await called(cwd, "replay", saved[0])).stdout).toMatch(/^confirmed /m);
});

test("where nothing is broken there is no run to print", async () => {
  const { stdout, stderr } = await called(cwd, "check", `${counters}#good`, "--format", "dot");
  expect(stdout).toBe("");
  expect(stderr).toContain("no property is violated, so there is no trace to print as dot\n");
});
