// Tests how the command treats an instance that was made for one size or one situation.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { built } from "../../build.setup.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { runCli } from "./run-cli.ts";

const cwd = temporaryFolder("suite");
writeFileSync(
  join(cwd, "counter.mjs"),
  `import { instance, range, spec } from "${pathToFileURL(built("checker/index.ts"))}";
export const counter = ({ limit }) => spec({
  name: "counter",
  state: { n: range(0, limit) },
  init: { n: 0 },
  actions: { add: { guard: (s) => s.n < limit, effect: (s) => { s.n++; } } },
  terminal: (s) => s.n === limit,
  invariants: { small: (s) => s.n <= limit },
  witnesses: { three: (s) => s.n === 3 },
});
export const one = instance(counter, { limit: 1 }, { outOfReach: ["three"] });
export const late = instance(counter, { limit: 3 }, { name: "late", init: { n: 2 } });
export const wrong = instance(counter, { limit: 4 }, { outOfReach: ["three"] });
`,
);

const checkWithLimit = (name: string, limit: number, ...flags: string[]) =>
  runCli(cwd, "check", `./counter.mjs#${name}`, "--constants", JSON.stringify({ limit }), ...flags);

test.for([
  [2, /skipped +the unreached witness three.*\nverified/],
  [3, /reached +three after 3 actions/],
] as const)(
  "a witness that was out of reach is optional with the limit %i",
  async ([limit, row]) => {
    const { stdout, status } = await checkWithLimit("one", limit, "--verbose");
    expect(stdout).toMatch(row);
    expect(status).toBe(0);
  },
);

test("an instance's own constants keep its witnesses out of reach", async () => {
  expect((await checkWithLimit("wrong", 4)).stdout).toContain("Remove it from outOfReach");
});

test("other constants question the start of a scenario, and of nothing else", async () => {
  const note = "counter/late is a scenario: it starts from a hand-made state";
  expect((await checkWithLimit("late", 4)).stderr).toContain(note);
  expect((await checkWithLimit("late", 3)).stderr).toBe("");
  expect((await checkWithLimit("one", 4)).stderr).toBe("");
});

test("only the result of a scenario says that it is one", async () => {
  const { stdout } = await runCli(cwd, "check", "./counter.mjs#late");
  expect(stdout).toMatch(/only +a scenario that starts from a hand-made state/);
  expect((await runCli(cwd, "check", "./counter.mjs#one")).stdout).not.toContain("scenario");
});

test("list marks a scenario, in text and in JSON", async () => {
  expect((await runCli(cwd, "list", "./counter.mjs")).stdout).toContain("counter/late (scenario)");
  const { instances } = JSON.parse((await runCli(cwd, "list", "./counter.mjs", "--json")).stdout);
  expect(instances.filter((one: object) => "scenario" in one)).toMatchObject([
    { target: "counter/late", scenario: true },
  ]);
});
