// Tests what depends on the system's shell, threads and files.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { createProject, isWindows, QUORATE_SCRIPT, runInShell } from "./shell.ts";

const toNativePath = (path: string): string => (isWindows ? path.replaceAll("/", "\\") : path);

const writeCounter = (name: string): string => `import { instance, range, spec } from "quorate";
export const count = ({ names }) => spec({
  name: "${name}", state: { n: range(0, 5) }, init: { n: 0 },
  actions: { up: { guard: (s) => s.n < 5, effect: (s) => { s.n += 1; } } },
  invariants: { low: (s) => s.n < names.length },
});
export const one = instance(count, { names: ["a"] });`;

test("the help's example of --constants can be pasted", async () => {
  const project = createProject();
  const help = await runInShell(project, "npx quorate check --help");
  const [example] = /quorate check .*--constants.*/.exec(help.output)!;
  expect((await runInShell(project, `npx ${example}`)).output).toMatch(/^verified /m);
});

test("the rerun line of simulate can be pasted", async () => {
  const project = createProject({ "my specs/count.ts": writeCounter("count") });
  const file = toNativePath("./my specs/count.ts");
  const { output } = await runInShell(project, `npx quorate simulate "${file}" --seed 1`);
  const [, rerun] = /rerun +(quorate .*)/.exec(output)!;
  expect((await runInShell(project, `npx ${rerun}`)).output, rerun).toMatch(/^violated /m);
});

test("a wildcard selects every file that matches", async () => {
  const project = createProject({
    "specs/a.ts": writeCounter("a"),
    "specs/b.ts": writeCounter("b"),
  });
  const { status, output } = await runInShell(
    project,
    `npx quorate check ${toNativePath("specs/*.ts")}`,
  );
  expect(output).toMatch(/^violated a\b.*^violated b\b/ms);
  expect(status).toBe(1);
});

test("two workers find the same states as one", async () => {
  const project = createProject();
  // Workers join only a long search. A fast machine checks eight managers in under two seconds, alone.
  const search = async (workers: number) => {
    const line = `npx quorate check two-phase-commit/9 --json --workers ${workers}`;
    return JSON.parse((await runInShell(project, line)).output);
  };
  const { states, generated, depth } = await search(1);
  expect(await search(2)).toMatchObject({
    verdict: "verified",
    states,
    generated,
    depth,
    workers: { used: 2 },
  });
});

const formatRunArguments = (address: string): string =>
  `run raft --id a --peers a=${address} --data data --initialise`;

const findFreeAddress = async (): Promise<string> => {
  const probe = createServer().listen(0, "127.0.0.1");
  await once(probe, "listening");
  const { port } = probe.address() as AddressInfo;
  await once(probe.close(), "close");
  return `127.0.0.1:${port}`;
};

test.runIf(isWindows)("on Windows, a node refuses to start, and writes nothing", async () => {
  const project = createProject();
  const line = `npx quorate ${formatRunArguments(await findFreeAddress())}`;
  expect((await runInShell(project, line)).output).toContain("cannot run on Windows");
  expect(readdirSync(project)).toEqual(["package.json"]);
});

// A real Windows has no node to back up. Under Wine, the node runs on Linux.
test.runIf(process.platform !== "win32")("a client backs up a running node", async () => {
  const cwd = createProject();
  const address = await findFreeAddress();
  const node = spawn(
    process.execPath,
    [QUORATE_SCRIPT, ...formatRunArguments(address).split(" ")],
    { cwd },
  );
  onTestFinished(() => void node.kill("SIGKILL"));
  await once(node.stdout, "readable");
  const { status, output } = await runInShell(cwd, `npx quorate backup a.backup --at ${address}`);
  expect(status, output).toBe(0);
  expect(readdirSync(cwd).sort()).toEqual(["a.backup", "data", "package.json"]);
});
