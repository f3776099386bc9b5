// Makes common mistakes in the README's example, and compares what `quorate check` says about each
// with a golden file. The file quotes the line that each message points to.
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { beforeAll, expect, test } from "vitest";
import { built } from "../../build.setup.ts";
import { expectGolden, normalised } from "../../golden.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { ENVIRONMENT } from "./spawn-cli.ts";

const CHECK = '(s, me) => { if (s.sold >= 1) me.goto("done"); }';
const BUY = "(s) => { s.sold += 1; }";
const INVARIANT = "(s) => s.sold <= 1";
const INSTANCE = "instance(booking, { buyers: 2 })";
const EXAMPLE = `// Two buyers race for one seat.
import { eventually, ids, instance, optional, program, range } from "quorate";
const booking = ({ buyers }) =>
  program({
    name: "booking",
    state: { sold: range(0, buyers) },
    init: { sold: 0 },
    processes: (process) => ({
      buyer: process({
        each: ids("buyer", buyers),
        once: {
          check: ${CHECK},
          buy: ${BUY},
        },
      }),
    }),
    invariants: { neverOversold: ${INVARIANT} },
  });
export const two = ${INSTANCE};
`;

/** Maps pieces of the example to their replacements. */
type Edits = Record<string, string>;

const MISTAKES: Record<string, Edits> = {
  "no export": { "export ": "" },
  "a value in place of a type": { "range(0, buyers)": "0" },
  "an async step": { [BUY]: `async ${BUY}` },
  "no return": { [INVARIANT]: "(s) => { s.sold <= 1; }" },
  "a misspelled section": { invariants: "invariant" },
  "a misspelled variable": { "s.sold +=": "s.solde +=" },
  "an undeclared local": { [CHECK]: "(s, me) => { me.seen = s.sold; }" },
  "an outside variable": {
    "const booking": "let seen = 0;\nconst booking",
    [CHECK]: "(s) => { seen = s.sold; }",
    [BUY]: "(s) => { if (seen < 1) s.sold += 1; }",
  },
  // A fixed sequence stands in for Math.random, so that the message is the same in every run.
  randomness: {
    "const booking":
      "let seed = 1;\nconst random = () => (seed = (seed * 75) % 257) / 257;\nconst booking",
    [BUY]: "(s) => { if (random() < 0.5) s.sold += 1; }",
  },
  "rare randomness": { [BUY]: "(s) => { if (Math.random() < 1e-9) s.sold += 1; }" },
  "the clock": { [BUY]: "(s) => { if (Date.now() < 1e12) s.sold += 1; }" },
  "a timer": { [BUY]: "(s) => { setTimeout(() => s.sold++, 60_000)?.unref(); }" },
  "an outside counter": {
    "const booking": "let sold = 0;\nconst booking",
    [BUY]: "() => { sold += 1; }",
  },
  "an outside list": {
    "const booking": "const receipts = [];\nconst booking",
    [BUY]: "(s, me) => { receipts.push(me.id); }",
  },
  "assigning the whole state": { [BUY]: "(s) => { s = { ...s, sold: 1 }; }" },
  "a number for each": { 'ids("buyer", buyers)': "buyers" },
  "a string as a key": { [INVARIANT]: '(s) => s.buyer["buyer1"].at !== "buy"' },
  "a misspelled position": {
    [INVARIANT]: '(s) => Object.values(s.buyer).every((b) => b.at !== "buying")',
  },
  "when in place of guard": { [BUY]: `{ when: (s) => s.sold < 1, effect: ${BUY} }` },
  "a destructured state": { [BUY]: "({ sold }) => { sold += 1; }" },
  "returning a new state": { [BUY]: "(s) => ({ ...s, sold: s.sold + 1 })" },
  "a bare predicate under liveness": { invariants: "liveness" },
  "a spec passed to instance": { [INSTANCE]: "instance(booking({ buyers: 2 }))" },
  "exporting the spec": { [INSTANCE]: "booking({ buyers: 2 })" },
  "a misspelled constant": { "buyers: 2": "buyer: 2" },
  "a missing import": { "range(0, buyers)": "boolean" },
  "a missing initial value": { "state: {": "state: { paid: range(0, 2)," },
  "no process parameter": { "(process) =>": "() =>" },
  "an assignment in an invariant": { "<= 1": "= 1" },
  "an id as a truth value": {
    'ids("buyer", buyers)': "Buyer",
    "const booking": 'const Buyer = ids("buyer", 2);\nconst booking',
    "state: {": "state: { seat: optional(Buyer),",
    "init: {": "init: { seat: null,",
    [BUY]: "(s, me) => { if (!s.seat) s.seat = me.id; }",
  },
  "an id compared with a string": { [BUY]: '(s, me) => { if (me.id === "buyer1") s.sold += 1; }' },
  "eventually as an invariant": { [INVARIANT]: `eventually(${INVARIANT})` },
  "a syntax error": { [BUY]: "(s) => { s.sold += 1; " },
  "goto without return": { [BUY]: '(s, me) => { if (s.sold >= 1) me.goto("done"); s.sold += 1; }' },
  "an infinite range": { "range(0, buyers)": "range(0, Infinity)" },
  "a step with the name of an action": {
    "processes:": "actions: { check: { effect: () => {} } },\nprocesses:",
  },
  "numbered steps": { "check:": "2:", "buy:": "1:" },
  "always as an operator": { "import {": "import { always,", [INVARIANT]: `always(${INVARIANT})` },
  "a failed assertion": {
    "const booking": 'import assert from "node:assert";\nconst booking',
    [BUY]: '(s) => { assert(s.sold < 1, "sold twice"); s.sold += 1; }',
  },
};

const LOGGING: Edits = {
  "once:": "locals: { tries: range(0, 3) }, init: { tries: 3 }, once:",
  [BUY]: "(s, me) => { console.log(s, me); }",
};

const CORRECT: Edits = {
  "const booking": "let seats = 1;\nconst booking",
  [CHECK]: "(s, me) => { let n = 0; const all = []; all.push(n++); [n, ...all].map((i) => i++); }",
  [BUY]: '(s, me) => { if (s.sold >= 1) return me.goto("done"); s.sold += 1; }',
  [INVARIANT]: '(s) => Object.values(s.buyer).every((b) => b.at !== "done" || s.sold === 1)',
};

/** Creates a project in which "quorate" is the built spec language. */
const createProject = () => {
  const cwd = temporaryFolder("suite");
  const installed = join(cwd, "node_modules/quorate");
  const language = pathToFileURL(built("specs/language/index.ts"));
  mkdirSync(installed, { recursive: true });
  writeFileSync(join(installed, "package.json"), '{ "type": "module", "exports": "./index.js" }');
  writeFileSync(join(installed, "index.js"), `export * from "${language}";`);
  writeFileSync(join(cwd, "package.json"), '{ "type": "module" }');
  return cwd;
};

const cwd = createProject();

/**
 * Checks edited copies of the example in one child process. In this process, Vitest would replace
 * the console and the line numbers of stack traces.
 */
const checkEdited = (copies: Edits[]) => {
  const sources = copies.map((edits) =>
    Object.entries(edits).reduce((text, [from, to]) => text.replace(from, to), EXAMPLE),
  );
  for (const [i, source] of sources.entries()) writeFileSync(join(cwd, `booking${i}.ts`), source);
  writeFileSync(
    join(cwd, "check-all.js"),
    `import { run } from "${pathToFileURL(built("checker/cli/program.ts"))}";
    process.stderr.write = (text) => process.stdout.write(text);
    for (let i = 0; i < ${copies.length}; i++) {
      await run(["check", "booking" + i + ".ts"]);
      console.log("=====");
    }`,
  );
  const env = { ...process.env, ...ENVIRONMENT };
  const printed = execFileSync(process.execPath, ["check-all.js"], { cwd, env, encoding: "utf8" });
  const outputs = normalised(printed, { cwd })
    .replace(/booking\d+/g, "booking")
    .split("=====");
  return sources.map((source, i) => ({ source, output: outputs[i] }));
};

let checked: ReturnType<typeof checkEdited>;

beforeAll(() => {
  checked = checkEdited([LOGGING, CORRECT, ...Object.values(MISTAKES)]);
});

test("each mistake gets a message with its line", () => {
  const names = Object.keys(MISTAKES);
  const sections = checked.slice(2).map(({ source, output }, i) => {
    const [message] = /warning .*/.exec(output) ?? /(×|quorate:) .*\n.*/.exec(output) ?? [output];
    const line = Number(/booking\.ts:(\d+)/.exec(message)?.[1]);
    expect(line, message).toBeGreaterThan(1);
    return `## ${names[i]}\n${message}\n> ${source.split("\n")[line - 1].trim()}\n`;
  });
  expectGolden("cli/beginner-mistakes", sections.join("\n"));
});

test("console.log prints the state and the locals", () => {
  const [{ output }] = checked;
  expect(output).toMatch(/\{\s+sold: 0,\s+buyer: /);
  expect(output).toContain("{ id: 0, tries: 3 }");
});

test("an async helper that uses the state after its step is an error with its line", () => {
  const helper = "const sell = async (s) => { await null; s.sold += 1; };\nconst booking";
  const source = EXAMPLE.replace(BUY, "(s) => { sell(s); }").replace("const booking", helper);
  writeFileSync(join(cwd, "booking.ts"), source);
  const args = [built("checker/cli/main.ts"), "check", "booking.ts"];
  const { status, stderr } = spawnSync(process.execPath, args, { cwd, encoding: "utf8" });
  expect(stderr).toMatch(/after it has returned.*A step is atomic.*\n +at booking\.ts:3\n$/);
  expect(status).toBe(2);
});

test("correct uses of goto, at and local variables get no warning", () => {
  const [, { output }] = checked;
  expect(output).toMatch(/^verified /m);
  expect(output).not.toContain("warning");
});
