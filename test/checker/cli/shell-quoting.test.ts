import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { quoteForShell, quoteForWindows } from "../../../checker/cli/paths.ts";
import { builtCommand } from "../../build.setup.ts";
import { normalised } from "../../golden.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { runCli } from "./run-cli.ts";

const cwd = temporaryFolder("suite");

/** Splits a command line with a real shell. */
const splitWithShell = (line: string): string[] =>
  execFileSync("sh", ["-c", `printf '%s\\0' ${line}`], { encoding: "utf8" })
    .split("\0")
    .slice(0, -1);

test.each([
  "spec.ts#good",
  "two-phase-commit/3",
  "",
  "a b",
  "it's",
  "'",
  '"quotes"',
  "$HOME `ls` \\ !",
  "(x) & ; | < > * ?",
  "two\nlines",
  "é",
  "~",
])("the shell reads the quoted form of %j as the same single argument", (word) => {
  expect(splitWithShell(quoteForShell(word))).toEqual([word]);
});

test("quoteForShell leaves a safe argument unquoted", () => {
  expect(quoteForShell("./specs/my-spec.ts#small")).toBe("./specs/my-spec.ts#small");
});

test.each([
  ["./specs/lock.ts#small", "./specs/lock.ts#small"],
  [".\\specs\\lock.ts", '".\\specs\\lock.ts"'],
  [".\\my specs\\", '".\\my specs\\\\"'],
  ["a,b", '"a,b"'],
  ["@app", '"@app"'],
  ["it's lost!", `"it's lost!"`],
  ['votes "no"', '"votes ""no"""'],
  ["it's $(code)", "'it''s $(code)'"],
])("on Windows, %s is printed as %s", (word, expected) => {
  expect(quoteForWindows(word)).toBe(expected);
});

test("the rerun command of simulate works for names with special characters", async () => {
  const language = pathToFileURL(join(dirname(builtCommand), "../../specs/language/index.js")).href;
  mkdirSync(join(cwd, "my $dir (x)"));
  writeFileSync(
    join(cwd, "my $dir (x)", "it's.mjs"),
    `import { instance, mutant, range, spec } from ${JSON.stringify(language)};
const up = { guard: (s) => s.n < 3, effect: (s) => { s.n++; } };
export const odd = (constants) => spec({
  name: "odd", state: { n: range(0, 3) }, init: { n: 0 }, actions: { up },
  invariants: { "it's $LOW": (s) => s.n < 3 - (constants.what ? 1 : 0) },
});
export const mine = instance(odd, {}, { within: (s) => s.n < 2 });
export const worse = mutant(mine, 'it\\'s "$WORSE"', { actions: { up: { effect: (s) => { s.n = 3; } } }, breaks: "it's $LOW" });
`,
  );
  const expectSameRerun = async (...args: string[]) => {
    const first = await runCli(cwd, "simulate", ...args);
    const line = /rerun +(quorate .*)/.exec(first.stdout)![1];
    const second = await runCli(cwd, ...splitWithShell(line).slice(1));
    expect(normalised(second.stdout)).toBe(normalised(first.stdout));
  };
  const file = "my $dir (x)/it's.mjs";
  await expectSameRerun(
    `${file}#odd`,
    "--constants",
    '{"what":"it\'s $HOME"}',
    "--property",
    "it's $LOW",
    "--seed",
    "1",
  );
  await expectSameRerun(`${file}#odd`, "--constants", "what=a+b,size=2", "--seed", "1");
  await expectSameRerun(file, "--mutant", 'it\'s "$WORSE"', "--seed", "1");
});
