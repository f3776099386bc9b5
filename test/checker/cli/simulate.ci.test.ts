// Tests `quorate simulate`, which takes random runs through a spec. That proves nothing, so its
// verdict without a violation is "incomplete". `counters` is the path of a small spec whose exports
// are named after their results, such as `#good` and `#violated`. `expectGolden` compares a text
// with a file in test/golden/.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { expectGolden, normalised } from "../../golden.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { createProject } from "./create-project.ts";
import { ENDLESS_SPEC, transcript } from "./fixtures.ts";
import { runCli } from "./run-cli.ts";
import { counters, interruptAt, spawnCli } from "./spawn-cli.ts";

const cwd = temporaryFolder("suite");

/** This mutant gives a long counterexample, which is then shrunk. */
const DEEP_MUTANT = "a snapshot is taken of what is not committed";

describe("the output and exit status of simulate", () => {
  const cases: [string, string[]][] = [
    ["nothing", [`${counters}#good`, "--seed", "1", "--runs", "200", "--depth", "20"]],
    ["violated", [`${counters}#violated`, "--seed", "1"]],
    ["violated-as-recorded", [`${counters}#violatedAsRecorded`, "--seed", "1"]],
    ["deadlocked", [`${counters}#deadlocked`, "--seed", "1"]],
    ["error", [`${counters}#erroneous`, "--seed", "1"]],
    ["mutant", [`${counters}#good`, "--mutant", "all go up together", "--seed", "1"]],
    ["long", ["raft/compaction", "--mutant", DEEP_MUTANT, "--seed", "1", "--guide", "rare"]],
    ["run", [`${counters}#good`, "--seed", "1", "--run", "3", "--depth", "5"]],
    ["no-target", []],
    ["usage", [`${counters}#good`, "--guide", "wild"]],
    ["help", ["--help"]],
  ];
  for (const [name, args] of cases)
    test(name, async () =>
      expectGolden(`cli/simulate-${name}`, transcript(await runCli(cwd, "simulate", ...args), cwd)),
    );
});

test("the printed rerun command gives the same output", async () => {
  const first = await runCli(cwd, "simulate", `${counters}#violated`, "--property", "someoneLags");
  const [, command] = /rerun +quorate (.*)/.exec(first.stdout)!;
  expect(normalised((await runCli(cwd, ...command.split(" "))).stdout)).toBe(
    normalised(first.stdout),
  );
});

test("the rerun command of --liveness finds the same stuck run", async () => {
  const target = ["paxos/3-2-2-live", "--property", "lastDecides"];
  const mutant = ["--mutant", "promises need not arrive"];
  const first = await runCli(cwd, "simulate", ...target, ...mutant, "--liveness", "--seed", "1");
  const [, options] = /rerun +quorate .* (--liveness .*)/.exec(first.stdout)!;
  const again = await runCli(cwd, "simulate", ...target, ...mutant, ...options.split(" "));
  expect(first.stdout).toContain("the liveness property lastDecides does not hold");
  expect(normalised(again.stdout)).toBe(normalised(first.stdout));
});

test("the trace that simulate saves can be replayed", async () => {
  const { stdout } = await runCli(cwd, "simulate", `${counters}#violated`, "--seed", "2");
  const [, file] = /quorate replay (\S+)/.exec(stdout)!;
  expect(await runCli(cwd, "replay", file)).toMatchObject({ status: 0 });
});

test("a run without a violation, printed by --run --json, can be replayed", async () => {
  const { stdout } = await runCli(
    cwd,
    "simulate",
    `${counters}#good`,
    "--seed",
    "1",
    "--run",
    "3",
    "--depth",
    "2",
    "--json",
  );
  writeFileSync(join(cwd, "run.json"), stdout);
  const replayed = await runCli(cwd, "replay", "run.json");
  expect(replayed).toMatchObject({ status: 0, stderr: "" });
  expect(replayed.stdout).toBe(
    [
      "counters/good",
      "  0  initially",
      "       counter[each]: count=0",
      "  1  up(counter1)",
      "       counter[counter1].count: 0 -> 1",
      "  2  up(counter2)",
      "       counter[counter2].count: 0 -> 1",
      "",
      "confirmed counters/good incomplete actions=2",
      "",
    ].join("\n"),
  );
  writeFileSync(
    join(cwd, "odd.json"),
    stdout.replace('"args":{"counter":"counter1"}', '"args":{"counter":"counter2"}'),
  );
  expect(await runCli(cwd, "replay", "odd.json")).toMatchObject({
    status: 1,
    stdout: expect.stringMatching(/refuted/),
  });
});

test("simulate --json prints one line per target", async () => {
  const { stdout, status } = await runCli(
    cwd,
    "simulate",
    `${counters}#violated`,
    `${counters}#good`,
    "--json",
    "--seed",
    "4",
  );
  const [violated, good] = stdout
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  expect(violated).toMatchObject({
    schema: 1,
    verdict: "violated",
    target: "counters/violated",
    seed: 4,
    expected: "verified",
  });
  expect(violated.violations[0].property).toBe("someoneLags");
  expect(good).toMatchObject({
    verdict: "incomplete",
    runs: 1_000,
    depth: 100,
    guide: "mixed",
    violations: [],
  });
  expect(status).toBe(1);
});

test("Ctrl-C stops a simulation, which reports an incomplete result", async () => {
  const project = createProject({
    "loud.js": `${ENDLESS_SPEC}export const loud = createEndless("loud", () => process.stderr.write("walking\\n"));`,
  });
  const runs = ["--guide", "uniform", "--runs", "1000000000", "--seed", "1", "--json"];
  const running = spawnCli(project, "simulate", "loud.js", ...runs);
  interruptAt("walking", running);
  const { status, stdout, stderr } = await running.ended;
  expect(stderr).toMatch(/interrupted/);
  expect(JSON.parse(stdout)).toMatchObject({ verdict: "incomplete", stoppedBy: "interrupted" });
  expect(status).toBe(3);
});
