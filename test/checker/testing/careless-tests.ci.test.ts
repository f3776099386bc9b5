// Runs Vitest, Jest and node:test on tests that forget `await`, or that have fake timers.
import { spawnSync } from "node:child_process";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { builtCommand, top } from "../../build.setup.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";

const cwd = temporaryFolder("suite");
mkdirSync(join(cwd, "node_modules"));
for (const name of ["vitest", "jest"])
  symlinkSync(join(top, "node_modules", name), join(cwd, "node_modules", name));
symlinkSync(join(builtCommand, "../../../.."), join(cwd, "node_modules/quorate"));
writeFileSync(join(cwd, "package.json"), '{ "type": "module" }');

// The fake timers are installed before Quorate loads. The first test needs its time limits to end.
// The others never await their assertions. One that gets `endless` outlasts the tests.
const createTests = (header: string, careless: readonly string[]) => `${header}
import assert from "node:assert/strict";
const { assertHolds, assertKilled, check, instance, mutant, range, simulate, spec, specMatchers } = await import("quorate");
const { assertNoViolation, assertVerified } = await import("quorate/async");
const counting = ({ max, limit }) => spec({
  name: "counting",
  state: { a: range(0, max), b: range(0, max), c: range(0, max) },
  init: { a: 0, b: 0, c: 0 },
  actions: Object.fromEntries(["a", "b", "c"].map((name) => [name, { effect: (s) => void (s[name] = (s[name] + 1) % max) }])),
  invariants: { small: (s) => s.a < limit },
});
const endless = instance(counting, { max: 5000, limit: 5000 });
const broken = instance(counting, { max: 3, limit: 2 });
const harmless = mutant(instance(counting, { max: 3, limit: 3 }), "no mistake", { actions: { a: { guard: () => true } }, breaks: "small" });
if (typeof expect === "function") expect.extend(specMatchers);
const failing = () => { throw new Error("the scenario is wrong"); };
test("limits hold", async () => {
  assert.equal((await check(endless, { seconds: 0.05 })).stoppedBy, "time");
  await simulate(endless, { seconds: 0.05, runs: 1e9 });
  console.log("the limits held");
});
${careless.map((call) => `test("no await", () => void ${call});`).join("\n")}
`;

const ASSERTIONS = [
  "assertHolds(broken)",
  "assertKilled(harmless)",
  "assertVerified(failing)",
  "assertNoViolation(failing, { states: 5 })",
];
const MATCHERS = ["expect(broken).toHold()", 'expect(broken).not.toBreak("small")'];

test.each([
  {
    runner: "vitest",
    header:
      'import { afterAll, expect, test, vi } from "vitest"; vi.useFakeTimers(); afterAll(() => void assertHolds(endless));',
    careless: [...ASSERTIONS, ...MATCHERS],
    args: ["node_modules/vitest/vitest.mjs", "run", "--root", ".", "--testTimeout", "60000"],
    reports: /Errors +7 errors/,
  },
  {
    runner: "jest",
    header: 'import { jest } from "@jest/globals"; jest.useFakeTimers(); jest.setTimeout(60000);',
    careless: [...MATCHERS, ...ASSERTIONS],
    args: ["--experimental-vm-modules", "node_modules/jest/bin/jest.js", "--transform={}"],
    reports: /(Test suite failed to run.*){6}/s,
  },
  {
    runner: "node",
    header: 'import { mock, test } from "node:test"; mock.timers.enable();',
    careless: ASSERTIONS,
    args: [],
    reports: /(generated asynchronous activity.*){4}/s,
  },
  {
    runner: "exit",
    header: 'import { test } from "node:test";',
    careless: ["[assertHolds(endless), process.exit(0)]"],
    args: [],
    reports: /assertHolds was still running/,
  },
])(
  "$runner reports each assertion that is not awaited, and limits hold",
  (row) => {
    const file = `${row.runner}.test.js`;
    writeFileSync(join(cwd, file), createTests(row.header, row.careless));
    const { status, stdout, stderr } = spawnSync(process.execPath, [...row.args, file], {
      cwd,
      // Hide from the child that it runs inside another test runner.
      env: { ...process.env, VITEST: undefined, NODE_TEST_CONTEXT: undefined, NO_COLOR: "1" },
      encoding: "utf8",
      timeout: 90_000,
    });
    const output = stdout + stderr;
    expect(output).toContain("the limits held");
    expect(output).toMatch(row.reports);
    expect(status, output).toBe(1);
  },
  100_000,
);

test("Jest reports assertions that outlive its last test, and does not crash", () => {
  const source = `import { assertHolds, boolean, instance, spec, specMatchers } from "quorate";
expect.extend(specMatchers);
const broken = instance(() => spec({
  name: "lamp",
  state: { on: boolean },
  init: { on: false },
  actions: { flip: { effect: (s) => void (s.on = !s.on) } },
  invariants: { off: (s) => !s.on },
}), {});
test("no await", () => void expect(broken).toHold());
afterAll(() => void assertHolds(broken));
`;
  writeFileSync(join(cwd, "last.test.js"), source);
  const args = ["--experimental-vm-modules", "node_modules/jest/bin/jest.js", "--transform={}"];
  const { status, stderr } = spawnSync(process.execPath, [...args, "last.test.js"], {
    cwd,
    encoding: "utf8",
    timeout: 90_000,
  });
  expect(stderr).toMatch(
    /toHold was still running.*Put await.*assertHolds was still.*Test Suites:/s,
  );
  expect(stderr).not.toContain(`Node.js ${process.version}`);
  expect(status).toBe(1);
}, 100_000);
