// Tests that the commands read a user's files in one encoding, and print their text as text.
import { appendFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { HOSTILE, UNESCAPED } from "../../support/hostile-text.ts";
import { createProject, GATE } from "./create-project.ts";
import { runCli, runCliWithEnv } from "./run-cli.ts";
import { runCliProcess } from "./spawn-cli.ts";

test("a log to which PowerShell has appended its violation does not conform", async () => {
  const cwd = createProject({ "run.log": '{"does":"rmPrepare","args":{"rm":"rm1"}}\r\n' });
  appendFileSync(join(cwd, "run.log"), 'restarted\r\n{"does":"tmCommit"}\r\n', "utf16le");
  expect(await runCli(cwd, "conform", "two-phase-commit/2", "run.log")).toMatchObject({
    status: 2,
    stderr: expect.stringMatching(/run\.log:2: .*changes its encoding/),
  });
});

test.each([
  ["with", "\uFEFF"],
  ["without", ""],
])(
  "a spec in UTF-16 %s a mark fails its folder, and the error names the encoding",
  async (_, mark) => {
    const write = (name: string) =>
      `import { instance } from "quorate"; import { gate } from "./gate.js";
    export const ${name} = instance(gate, { admits: 1 });`;
    const cwd = createProject({ "specs/gate.js": GATE, "specs/one.js": write("one") });
    writeFileSync(join(cwd, "specs/two.js"), mark + write("two"), "utf16le");
    expect(await runCli(cwd, "check", "./specs")).toMatchObject({
      status: 2,
      stderr: expect.stringContaining("specs/two.js is saved as UTF-16"),
    });
  },
);

const MARK = `const mark = (name) => name + ${JSON.stringify(HOSTILE)};`;

const HOSTILE_SPEC = `import { eventually, explain, instance, mutant, range, spec } from "quorate";
${MARK}
const n = mark("n");
const counter = ({ flaw }) => spec({
  name: "counter",
  state: { [n]: range(0, 3) },
  init: { [n]: 0 },
  actions: {
    [mark("add")]: {
      guard: { [mark("isLow")]: (s) => s[n] < 2 },
      effect: (s) => { if (flaw === "throws") throw new Error(mark("error")); s[n]++; },
    },
  },
  terminal: (s) => flaw !== "deadlock" && s[n] === 2,
  invariants: { [mark("low")]: (s) => { explain(() => mark("why")); return flaw !== "invariant" || s[n] < 2; } },
  witnesses: { [mark("seen")]: (s) => s[n] === (flaw === "witness" ? 3 : 1) },
  liveness: flaw === "liveness" ? { [mark("ends")]: eventually((s) => s[n] === 3) } : {},
});
export const [a, b, c, d, e, f] = ["throws", "deadlock", "invariant", "witness", "liveness", "none"].map(
  (flaw) => instance(counter, { flaw }, { name: flaw }),
);
export const stuck = mutant(f, mark("stuck").replace(/[\\r\\n]/g, " "), { actions: { [mark("add")]: { guard: () => false } }, breaks: "deadlock" });`;

const HOSTILE_SCENARIO = `import { scenario } from "quorate/async";
${MARK}
export const failing = scenario((world) => {
  const store = world.remote("store", { [mark("get")]: () => mark("value") });
  world.process("client", async () => { throw new Error(await store[mark("get")](mark("key"))); });
}, { name: mark("failing") });`;

/** Windows allows no control character in the name of a file. */
const ODD_FILE = process.platform === "win32" ? "odd##[error]" : `odd${HOSTILE}`;

const createHostileProject = (): string =>
  createProject({
    "spec.js": HOSTILE_SPEC,
    "scenario.js": HOSTILE_SCENARIO,
    "steps.ndjson": `${JSON.stringify({ does: `add${HOSTILE}` })}\n`.repeat(3),
    "unknown.ndjson": JSON.stringify({ does: HOSTILE }),
    "unknown-f.ndjson": JSON.stringify({ process: 1, f: HOSTILE, start: 0, end: 1 }),
    "stale.ndjson": JSON.stringify({ process: 1, f: "read", value: HOSTILE, start: 0, end: 1 }),
    "broken.ndjson": '{"f": \u001b[31m}',
    [`${ODD_FILE}.ndjson`]: JSON.stringify({ does: `add${HOSTILE}` }),
  });

/** A command line, in which ODD stands for a hostile name. */
const COMMANDS = [
  "check spec.js",
  "check spec.js#c --json",
  "check spec.js#c --reporter junit",
  "check spec.js#c --reporter sarif",
  "check spec.js#c --format json",
  "check spec.js#c --format itf",
  "check spec.js#c --format shiviz",
  "check spec.js#c --html ODD.html",
  "check scenario.js",
  "check scenario.js --json",
  "check --ODD",
  "mutants spec.js",
  "mutants spec.js --json",
  "simulate spec.js#c",
  "simulate spec.js#c --json",
  "prove spec.js#a",
  "list spec.js",
  "conform spec.js#c steps.ndjson",
  "conform spec.js#c steps.ndjson --json",
  "conform spec.js#c unknown.ndjson",
  "conform spec.js#f ODD.ndjson --html page.html",
  "history unknown-f.ndjson",
  "history stale.ndjson --json",
  "history broken.ndjson",
  "init ODD",
];

const toArguments = (command: string): string[] =>
  command.split(" ").map((argument) => argument.replace("ODD", ODD_FILE));

test.each(COMMANDS)(
  "quorate %s prints no control character and no command for CI",
  async (command) => {
    const { stdout, stderr } = await runCli(createHostileProject(), ...toArguments(command));
    expect(stdout + stderr).toContain("[31m");
    expect(stdout + stderr).not.toMatch(UNESCAPED);
  },
);

test.each([
  "check spec.js",
  "check scenario.js",
  "mutants spec.js",
  "conform spec.js#c steps.ndjson",
])("in a terminal, quorate %s prints its own colors and none of a spec's", async (command) => {
  const { stdout } = await runInTerminal(createHostileProject(), ...toArguments(command));
  const unstyled = stdout.replace(OWN_STYLE, "$<text>");
  expect(unstyled).not.toBe(stdout);
  expect(unstyled).toContain("\\u001b[31m");
  expect(unstyled).not.toMatch(UNESCAPED);
});

/** Each of Quorate's styles has a code that ends it. The color in `HOSTILE` has none. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: matching them is the purpose.
const OWN_STYLE = /\u001b\[(?:2|3[123])m(?<text>[^\u001b]*)\u001b\[(?:22|39)m/g;

const runInTerminal = (cwd: string, ...args: string[]) => {
  const { isTTY } = process.stdout;
  process.stdout.isTTY = true;
  onTestFinished(() => void Object.assign(process.stdout, { isTTY }));
  return runCliWithEnv({ TERM: "xterm" }, cwd, ...args);
};

test("the colors of a failed assertion are left out of a scenario's report", async () => {
  const cwd = createProject({
    "scenario.js": `import { scenario } from "quorate/async";
    export const failing = scenario((world) => {
      world.process("client", async () => { throw new Error("\\u001b[32m+ actual\\u001b[39m"); });
    });`,
  });
  const { stdout } = await runInTerminal(cwd, "check", "scenario.js");
  expect(stdout).toContain("+ actual");
  expect(stdout).not.toMatch(/32m\+ actual/);
});

test("--json escapes a spec's text so that it keeps its value", async () => {
  const { stdout } = await runCli(createHostileProject(), "check", "spec.js#c", "--json");
  expect(JSON.parse(stdout).violations[0].property).toBe(`low${HOSTILE}`);
});

test("on GitHub Actions, the only command in the log is Quorate's annotation", async () => {
  const environment = { GITHUB_ACTIONS: "true", GITHUB_STEP_SUMMARY: undefined };
  const { stdout } = await runCliWithEnv(environment, createHostileProject(), "check", "spec.js#c");
  expect(stdout.split("\n").filter((line) => UNESCAPED.test(line))).toEqual([
    expect.stringMatching(/^::error [^\p{Cc}]*$/u),
  ]);
});

test("an error that a module leaves uncaught is escaped, and gives status 2", async () => {
  const cwd = createProject({
    "spec.js": `import "quorate"; ${MARK}
    await new Promise(() => setTimeout(() => { throw new Error(mark("late")); }));`,
  });
  const { status, stderr } = await runCliProcess(cwd, "check", "spec.js");
  expect([status, stderr]).toEqual([2, expect.stringMatching(/Error: late.*spec\.js:2/s)]);
  expect(stderr).not.toMatch(UNESCAPED);
});
