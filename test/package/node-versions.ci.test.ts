// Tests the parts of the installed command that differ between versions of Node: how it loads,
// watches and hashes a user's files. `.ci/run` repeats this on the newest Node.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { top } from "../build.setup.ts";
import { GATE, writeFiles } from "../checker/cli/create-project.ts";
import { FIRST_NODE } from "./first-node.ts";
import { type Installation, installPackage, run } from "./install.ts";

/** Node starts each warning with its process id. */
const NODE_WARNING = /^\(node:\d+\)/m;

const readme = readFileSync(join(top, "README.md"), "utf8");
const [, booking] = /^```ts file=booking.ts\n(.*?)^```/ms.exec(readme)!;

const createUser = (specifier: string) => `import { instance } from "quorate";
import { gate } from "${specifier}";
export const one = instance(gate, { admits: 1 });`;

/** The aliases are those of subfolders, which tsx does not read. */
const createPackage = (type: string) => ({
  [`${type}/package.json`]: JSON.stringify({ type }),
  [`${type}/tsconfig.json`]: '{ "compilerOptions": { "paths": { "@/*": ["./lib/*"] } } }',
  [`${type}/lib/gate.ts`]: GATE,
  [`${type}/one.ts`]: createUser("@/gate"),
});

let installation: Installation;
let command: string;

beforeAll(() => {
  installation = installPackage();
  command = join(installation.package, "dist/checker/cli/main.js");
  writeFiles(installation.project, {
    "booking.ts": booking,
    ...createPackage("module"),
    ...createPackage("commonjs"),
    "typeless/package.json": "{}",
    "typeless/gate.js": GATE,
    "typeless/one.js": createUser("./gate.js"),
    "module/server.ts": `import { createServer } from "node:http";
      createServer((_, response) => response.end("{}")).listen(3000);`,
    "module/app.scenario.ts": `import { scenario } from "quorate/async";
      export default scenario(async (world) => {
        await world.app("a", "module/server.ts").request("GET /");
      });`,
  });
});

afterAll(() => rmSync(installation.folder, { recursive: true, force: true }));

const quorate = (line: string, node = process.execPath): string => {
  const { output } = run(installation.project, node, command, ...line.split(" "));
  expect(output).not.toMatch(NODE_WARNING);
  return output;
};

test("the README's example prints what the README shows", () => {
  const [, line, shown] = /^\$ npx quorate (check booking.ts.*?)\n(.*?)^```/ms.exec(readme)!;
  const hideTime = (text: string) => text.replace(/seconds=\S+/, "");
  expect(hideTime(quorate(line))).toBe(hideTime(shown));
});

test.for([
  ["check typeless/one.js", /^verified gate\/1 /m],
  ["check module/app.scenario.ts", /^verified app /m],
  ["mutants module/one.ts --auto", /lib.gate.ts:\d+/],
] as const)("quorate %s prints no warning of Node's", ([line, expected]) => {
  expect(quorate(line)).toMatch(expected);
});

// The checker's own tests resume checkpoints on the same Node.
test.runIf(FIRST_NODE !== undefined).for([
  ["booking.ts", 4, "violated"],
  // Without the prefix, the command would first load the project's specs to look for this name.
  ["catalogue/two-phase-commit/3", 100, "verified"],
] as const)(
  "a checkpoint of %s from the first Node resumes on this one",
  ([target, states, verdict]) => {
    const line = `check ${target} --checkpoint saved --json`;
    quorate(`${line} --states ${states}`, FIRST_NODE);
    const result = JSON.parse(/^\{.*/m.exec(quorate(line))![0]);
    expect(result.verdict).toBe(verdict);
    // Any other field would mean that the code was taken to have changed.
    expect(result.checkpoint).toEqual({ from: expect.any(Number) });
  },
);

test("--watch follows `import` and `require` through aliases, and prints no warning", async () => {
  const args = [command, "check", "module/one.ts", "commonjs/one.ts", "--watch"];
  const child = spawn(process.execPath, args, { cwd: installation.project });
  const closed = once(child, "close");
  onTestFinished(async () => {
    child.kill();
    await closed;
  });
  let output = "";
  for (const stream of [child.stdout, child.stderr])
    stream.on("data", (chunk) => {
      output += chunk;
    });
  const waitFor = (pattern: RegExp) =>
    vi.waitFor(() => expect(output).toMatch(pattern), { timeout: 300_000 });
  await waitFor(/^watching \d+ files?;/m);
  expect(output).toMatch(/(^verified gate.*){2}^watching 4 files/ms);
  const broken = GATE.replace("LIMIT = 1", "LIMIT = 0");
  writeFileSync(join(installation.project, "commonjs/lib/gate.ts"), broken);
  await waitFor(/saved.*^watching/ms);
  expect(output).toMatch(/^violated gate/m);
  expect(output).not.toMatch(NODE_WARNING);
});
