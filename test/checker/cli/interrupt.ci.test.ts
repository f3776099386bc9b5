import { expect, test } from "vitest";
import { createProject } from "./create-project.ts";
import { runCliProcess } from "./spawn-cli.ts";

/** The first result to be printed sends SIGTERM, while the command is busy with synchronous work. */
const TOGGLES = `import { boolean, instance, mutant, spec } from "quorate";
const { write } = process.stdout;
process.stdout.write = (...args) => {
  process.stdout.write = write;
  process.kill(process.pid, "SIGTERM");
  return process.stdout.write(...args);
};
const toggle = () =>
  spec({
    name: "toggle",
    state: { isOn: boolean, isBroken: boolean },
    init: { isOn: false, isBroken: false },
    actions: { flip: { effect: (s) => { s.isOn = !s.isOn; } } },
    invariants: { works: (s) => !s.isBroken },
  });
export const [first, second] = ["a", "b"].map((name) => instance(toggle, {}, { name }));
const actions = { flip: { effect: (s) => { s.isBroken = true; } } };
export const mutants = [first, second].map((base) => mutant(base, "breaks", { breaks: "works", actions }));
`;

test.for(["check", "mutants"])("after SIGTERM, %s starts no further target", async (command) => {
  const cwd = createProject({ "toggles.js": TOGGLES });
  // With --workers, no other thread takes the second target before the signal is sent.
  const args = [command, "./toggles.js", "--json", "--workers", "2"];
  const { status, stdout, stderr } = await runCliProcess(cwd, ...args);
  expect(stderr).toMatch(/^interrupted: .*\nnot started: toggle\/b/);
  expect(JSON.parse(stdout)).toMatchObject({ target: "toggle/a" });
  expect(status).toBe(3);
});
