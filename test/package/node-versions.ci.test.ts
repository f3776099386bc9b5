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
        await fetch(world.app("a", "module/server.ts").request("GET /"));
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

/** The effect throws its compiled text. */
const COUNTER = `import { equal, instance, range, spec } from "quorate";
  import type { Missing } from "missing";
  enum Size { Small = 1 }
  const effect = (s: { n: number }) => {
    const isSmall = (n?: number) => equal(n ?? 0, Size.Small);
    if (isSmall(s.n++)) throw new Error("é" + String(effect));
  };
  const count = () =>
    spec({ name: "count", state: { n: range(0, 3) }, init: { n: 0 }, actions: { add: { effect } } });
  export const one = instance(count, {});`;

test.for(["module", "commonjs"])(
  "both loaders give a spec the same code and lines in a %s project, and an edit takes effect",
  (type) => {
    const checkCounter = (source: string) => {
      writeFiles(installation.project, { [`${type}/count.ts`]: source });
      return quorate(`check ${type}/count.ts`).replace(/seconds=\S+/, "");
    };
    const output = checkCounter(COUNTER);
    expect(output).toMatch(/é.*isSmall=.*count\.ts:6/s);
    expect(checkCounter(`${COUNTER} import "node:os";`)).toBe(output);
    expect(checkCounter(COUNTER.replace("é", "edited"))).toContain("edited");
  },
);

// The checker's own tests resume checkpoints on the same Node.
test.runIf(FIRST_NODE !== undefined).for([
  ["booking.ts", 4, "violated"],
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

/** Returns a function that waits for a pattern, and gives all output so far. */
const startWatching = (...targets: string[]) => {
  const args = [command, "check", ...targets, "--watch"];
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
  return async (pattern: RegExp) => {
    await vi.waitFor(() => expect(output).toMatch(pattern), { timeout: 300_000 });
    return output;
  };
};

const WATCHING = /^watching \d+ files?;/m;
const BROKEN_GATE = GATE.replace("LIMIT = 1", "LIMIT = 0");

test("--watch follows `import` and `require` through aliases, and prints no warning", async () => {
  const waitFor = startWatching("module/one.ts", "commonjs/one.ts");
  expect(await waitFor(WATCHING)).toMatch(/(^verified gate.*){2}^watching 4 files/ms);
  writeFileSync(join(installation.project, "commonjs/lib/gate.ts"), BROKEN_GATE);
  const output = await waitFor(/saved.*^watching/ms);
  expect(output).toMatch(/^violated gate/m);
  expect(output).not.toMatch(NODE_WARNING);
});

test.for(["module", "commonjs"])(
  "--watch follows the relative imports of a spec and its helpers in a %s project",
  async (type) => {
    const folder = join(installation.project, type, "watched");
    writeFiles(folder, {
      "one.ts": createUser("./index.ts"),
      "index.ts": 'import { gate } from "./gate.ts"; export { gate };',
      "gate.ts": GATE,
    });
    const waitFor = startWatching(join(folder, "one.ts"));
    expect(await waitFor(WATCHING)).toMatch(/^verified gate.*^watching 3 files/ms);
    writeFileSync(join(folder, "gate.ts"), BROKEN_GATE);
    expect(await waitFor(/saved.*^watching/ms)).toMatch(/^violated gate/m);
  },
);
