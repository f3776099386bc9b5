// Tests the `quorate` command.
//
// `counters` is the path of a small spec whose exports are named after their results, such as
// `#good` and `#violated`. `LIGHT_SPEC` is the source of a spec that violates its invariant `dark`.
// `expectGolden` compares a text with a file in test/golden/. The exit status is 0 for expected
// results, 1 for an unexpected one, 2 for an error and 3 for an incomplete search.
import { spawnSync } from "node:child_process";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import type * as CheckCommand from "../../../checker/cli/check-command.ts";
import { countCores } from "../../../checker/cli/machine.ts";
import { catalogue } from "../../../specs/index.ts";
import { builtCommand, importBuilt } from "../../build.setup.ts";
import { expectGolden } from "../../golden.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { until } from "../../support/until.ts";
import { createProject } from "./create-project.ts";
import { ENDLESS_SPEC, LIGHT_SPEC, transcript } from "./fixtures.ts";
import { ONE_AT_A_TIME, runCli } from "./run-cli.ts";
import { counters, ROOT, spawnCli } from "./spawn-cli.ts";

const cwd = temporaryFolder("suite");

describe("the command's output and exit status", () => {
  const cases: [string, string[]][] = [
    ["verified", ["check", `${counters}#good`]],
    ["miscounted", ["check", `${counters}#miscounted`]],
    ["violated", ["check", `${counters}#violated`]],
    ["violated-as-recorded", ["check", `${counters}#violatedAsRecorded`]],
    ["deadlocked", ["check", `${counters}#deadlocked`]],
    ["unwitnessed", ["check", `${counters}#unwitnessed`]],
    ["incomplete", ["check", `${counters}#endless`, "--states", "1000"]],
    ["error", ["check", `${counters}#erroneous`]],
    ["refinement", ["check", `${counters}#good`, "--mutant", "all go up together"]],
    ["constants", ["check", `${counters}#counters`, "--constants", '{"counters":1,"most":3}']],
    ["unknown-property", ["check", `${counters}#good`, "--property", "someoneLag"]],
    ["unknown-mutant", ["check", counters, "--mutant", "all go up"]],
    ["no-such-file", ["check", "specs/none.ts"]],
    ["usage", ["check", "--workers", "none"]],
    ["workers", ["check", `${counters}#good`, "--workers", "2", "--verbose"]],
    ["mutants", ["mutants", counters]],
  ];
  for (const [name, args] of cases)
    test(name, async () =>
      expectGolden(`cli/${name}`, transcript(await runCli(cwd, ...args), cwd)),
    );

  test("a check of several targets ends with a count", async () => {
    const { stdout } = await runCli(
      cwd,
      "check",
      `${counters}#violatedAsRecorded`,
      `${counters}#good`,
      `${counters}#miscounted`,
      ONE_AT_A_TIME,
    );
    expect(stdout.trimEnd().split("\n").at(-1)).toBe("2 of 3 as recorded");
  });

  test("a check of a folder omits the trace of an expected violation", async () => {
    const folder = temporaryFolder();
    const expecting = '{ bulbs: 1 }, { expect: { verdict: "violated" } }';
    writeFileSync(join(folder, "light.ts"), LIGHT_SPEC.replace("{ bulbs: 1 }", expecting));
    const { stdout } = await runCli(folder, "check", ".");
    expect(stdout).toContain("quorate check light.ts shows the trace");
    expect(stdout).not.toContain("toggle()");
  });

  test("--help has an example, and fits in 80 columns except for the path of the manual", async () => {
    const { stdout } = await runCli(cwd, "--help");
    expect(stdout).toContain("Check specs:");
    expect(stdout).toContain("Examples:\n  quorate check ");
    expect(stdout.replace(/.*README\.md/, "")).not.toMatch(/.{81}/);
  });

  test("mutants --json prints only lines of JSON", async () => {
    const { stdout, status } = await runCli(cwd, "mutants", counters, "--json");
    const lines = stdout
      .trimEnd()
      .split("\n")
      .map((line) => JSON.parse(line));
    expect(lines).toMatchObject([
      {
        schema: 1,
        target: "counters/good",
        mutant: "nothing is wrong",
        killed: false,
        asPromised: false,
      },
      {
        schema: 1,
        target: "counters/good",
        mutant: "all go up together",
        asPromised: true,
        trace: { schema: 1 },
      },
    ]);
    expect(status).toBe(1);
  });

  test("an error in one target outranks a violation in another", async () => {
    const { status, stdout } = await runCli(
      cwd,
      "check",
      `${counters}#violated`,
      `${counters}#erroneous`,
      `${counters}#good`,
      ONE_AT_A_TIME,
    );
    expect(status).toBe(2);
    expect(stdout.match(/^(violated|error|verified) counters\/\S+/gm)).toEqual([
      "violated counters/violated",
      "error counters/erroneous",
      "verified counters/good",
    ]);
  });
});

describe("the catalogue", () => {
  test("list shows every protocol, as text or JSON", async () => {
    const { status, stdout } = await runCli(cwd, "list");
    expect(status).toBe(0);
    expect(stdout).toMatch(
      /^commit\n {2}transaction-commit +5 properties +4 instances, 5 mutants\n/m,
    );
    expect(stdout).toMatch(
      /^ {2}raft +\d+ properties +\d+ instances, \d+ scenarios, \d+ mutants\n.*\n {4}runs: quorate run raft\n/m,
    );
    expect(stdout.split("\n").filter(({ length }) => length > 100)).toEqual([]);
    const lines = (await runCli(cwd, "list", "--json")).stdout
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
    expect(lines).toMatchObject(catalogue.map(({ protocol, family }) => ({ protocol, family })));
    expect(lines.find(({ protocol }) => protocol === "two-phase-commit")).toMatchObject({
      schema: 1,
      family: "commit",
      specified: true,
      checked: true,
      runs: true,
      implementations: expect.arrayContaining(["quorate run two-phase-commit"]),
    });
  });

  test("list PROTOCOL shows that protocol's targets", async () => {
    const { stdout } = await runCli(cwd, "list", "transaction-commit");
    expect(stdout).toMatch(
      /^commit\n {2}transaction-commit: the problem.*\n {4}targets {5}transaction-commit\/2 {2}resourceManagers=2\n/,
    );
  });

  test("a terminal shows one line for each protocol", async () => {
    const { checkCommand } = await importBuilt<typeof CheckCommand>("checker/cli/check-command.ts");
    const { isTTY } = process.stdout;
    const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
    process.stdout.isTTY = true;
    vi.stubEnv("NO_COLOR", "1");
    vi.stubEnv("GITHUB_ACTIONS", undefined);
    onTestFinished(() => {
      write.mockRestore();
      process.stdout.isTTY = isTTY;
      vi.unstubAllEnvs();
    });
    const sample = ["transaction-commit/2", "transaction-commit/3", "consensus/3"];
    const status = await checkCommand(["catalogue"], {}, async (all) => {
      // The instances of a protocol must be adjacent, or it would get several lines.
      const names = all.map(({ spec }) => spec.name);
      expect(names.filter((name, i) => name !== names[i - 1])).toEqual(
        catalogue.map(({ protocol }) => protocol),
      );
      return all.filter(({ target }) => sample.includes(target));
    });
    expect(write.mock.calls.map(([text]) => text).join("")).toMatch(
      /^ok +transaction-commit +2 verified\nok +consensus +1 verified\n.*3 of 3 as recorded\n$/s,
    );
    expect(status).toBe(0);
  });

  test("a misspelled protocol gets a suggestion", async () => {
    const { status, stdout, stderr } = await runCli(cwd, "check", "two-phase-comit");
    expect(stderr).toMatch(
      /^quorate: unknown protocol "two-phase-comit"; did you mean two-phase-commit/,
    );
    expect([stdout, status]).toEqual(["", 2]);
  });

  test("the last line of a result has the documented format", async () => {
    const { status, stdout } = await runCli(cwd, "check", "two-phase-commit/3");
    expect(stdout).toMatch(
      /^verified two-phase-commit\/3 states=288 generated=1146 depth=11 seconds=\d+\.\d$/m,
    );
    expect(status).toBe(0);
  });
});

describe("a user's spec file", () => {
  test("loads by a relative path in a CommonJS package, and its trace replays", async () => {
    writeFileSync(join(cwd, "package.json"), "{}");
    writeFileSync(join(cwd, "light.ts"), LIGHT_SPEC);
    const { status, stdout } = await runCli(cwd, "check", "light.ts");
    expect(stdout).toMatch(/^ {4}at light\.ts:7$/m);
    expect(stdout).toMatch(/^violated light\/1 states=2 /m);
    expect(status).toBe(1);
    expect((await runCli(cwd, "replay", ".quorate/light-1.dark.trace.json")).status).toBe(0);
  });

  test("reports a syntax error without a stack, unless --stack is given", async () => {
    writeFileSync(join(cwd, "broken.ts"), "export const x: = 3;\n");
    const { status, stderr } = await runCli(cwd, "check", "broken.ts");
    expect(stderr).toMatch(/^quorate: cannot load broken\.ts: .*\n.*broken\.ts:1:16: /);
    expect(stderr).not.toMatch(/^\s+at /m);
    expect(status).toBe(2);
    expect((await runCli(cwd, "check", "broken.ts", "--stack")).stderr).toMatch(/^\s+at /m);
  });
});

describe("a spec module that ends the process gives exit status 2", () => {
  test.each([
    [
      "exits.mjs",
      "process.exit(0);",
      /^quorate: the process exited .* called process\.exit\(0\)\. Remove that call\.\n$/,
    ],
    ["fails.mjs", "process.exit(1);", /process\.exit\(1\)\. Remove/],
    [
      "waits.mjs",
      "await new Promise(() => {});",
      /quorate: .* has a top-level await that never resolves\.\n$/,
    ],
    [
      "late.mjs",
      'setImmediate(() => { throw Error("late"); }); await new Promise((go) => setTimeout(go, 1000));',
      /late/,
    ],
  ])("%s", async (file, text, message) => {
    writeFileSync(join(cwd, file), text);
    const { status, stdout, stderr } = await spawnCli(cwd, "check", file).ended;
    expect([status, stdout]).toEqual([2, ""]);
    expect(stderr).toMatch(message);
  });
});

test("the exit status is 2 if stdout cannot be written", {
  skip: !existsSync("/dev/full"),
}, async () => {
  const command = [
    "-c",
    '"$0" "$@" > /dev/full',
    process.execPath,
    builtCommand,
    "check",
    "consensus/3",
  ];
  const { status, stderr } = spawnSync("sh", command, { cwd: ROOT, encoding: "utf8" });
  expect(stderr).toBe("quorate: cannot write to stdout: ENOSPC: no space left on device, write\n");
  expect(status).toBe(2);
});

describe("--json", () => {
  test("sends a module's console output to stderr", async () => {
    writeFileSync(join(cwd, "says.ts"), `console.log("loaded");\n${LIGHT_SPEC}`);
    const { stdout, stderr } = await runCli(cwd, "check", "says.ts", "--json");
    expect(JSON.parse(stdout)).toMatchObject({ target: "light/1" });
    expect(stderr).toBe("loaded\n");
  });

  test("prints one line per target, and nothing else on stdout", async () => {
    const { stdout, stderr, status } = await runCli(
      cwd,
      "check",
      `${counters}#good`,
      `${counters}#violated`,
      "--json",
      "--hash",
      ONE_AT_A_TIME,
    );
    const lines = stdout
      .trimEnd()
      .split("\n")
      .map((line) => JSON.parse(line));
    expect(lines).toMatchObject([
      {
        schema: 1,
        verdict: "verified",
        expected: "verified",
        target: "counters/good",
        states: 15,
        violations: [],
      },
      {
        schema: 1,
        verdict: "violated",
        properties: { someoneLags: { kind: "invariant", verdict: "violated" } },
      },
    ]);
    expect(lines[0].stateHash).toEqual(expect.any(String));
    expect(lines[1].violations).toMatchObject([
      { target: "counters/violated", property: "someoneLags", constants: { counters: 2 } },
    ]);
    expect([stderr, status]).toEqual(["", 1]);
  });
});

describe("colors", () => {
  test("are not written to a pipe", async () => {
    const { stdout, stderr } = await runCli(cwd, "check", `${counters}#violated`);
    expect(`${stdout}${stderr}`).not.toContain("\u001b");
  });
});

describe("Ctrl-C", () => {
  test("reports running searches as incomplete, and starts no more", async () => {
    // There is one target more than there are processors, so the last one never starts.
    const endless = Array.from({ length: countCores() + 1 }, (_, i) => `endless${i}`);
    // A thread's output is buffered until its search ends, so it signals its start with a file.
    const exported = endless.map(
      (name) =>
        `export const ${name} = createEndless("${name}", () => writeFileSync("${name}", ""));`,
    );
    const project = createProject({
      "endless.js": ['import { writeFileSync } from "node:fs";', ENDLESS_SPEC, ...exported].join(
        "\n",
      ),
    });
    const running = spawnCli(project, "check", "catalogue/consensus/3", "endless.js");
    await until("the first search to start", () => existsSync(join(project, "endless0")), 300_000);
    running.child.kill("SIGINT");
    const { status, stdout, stderr } = await running.ended;
    expect(stdout).toMatch(/^verified consensus\/3 /m);
    expect(stdout).toMatch(/^incomplete dials\/endless0 states=\d+/m);
    expect(stderr).toMatch(/^interrupted: /m);
    expect(stderr).toMatch(new RegExp(`^not started: .*dials/${endless.at(-1)}$`, "m"));
    expect(status).toBe(3);
  });
});
