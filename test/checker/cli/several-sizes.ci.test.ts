// One command checks several instances of a spec. `large` is too large for both self-checks.
import { readdirSync } from "node:fs";
import { expect, test } from "vitest";
import { createProject } from "./create-project.ts";
import { runCli } from "./run-cli.ts";

const DIALS = `import { ids, instance, mapOf, range, spec } from "quorate";
const dials = ({ count }) => {
  const Dial = ids("dial", count);
  return spec({ name: "dials", state: { at: mapOf(Dial, range(0, 3)) }, init: { at: 0 },
    actions: { turn: { params: { d: Dial }, effect: (s, { d }) => { s.at[d] = (s.at[d] + 1) % 4; } } } });
};
export const large = instance(dials, { count: 7 }, { deadlockAllowed: "it may rest" });
export const small = instance(dials, { count: 1 });
export const two = instance(dials, { count: 2 });`;

test("skipped checks share a line, which asks for a smaller instance only if the run has none", async () => {
  const project = createProject({ "dials.js": DIALS });
  const check = async (...args: string[]) =>
    (await runCli(project, "check", "--workers=1", ...args)).stdout;
  const listCaveats = async (target: string) =>
    (await check(target, "--verbose")).match(/(?<=^ {2}(assumes|skipped) +)\S.*/gm);
  const skipped =
    'the deadlock check, because the instance has deadlockAllowed ("it may rest"). Also an extra search by the reference engine and an extra audit of how ids are used, because this instance is too large';
  expect(await listCaveats("dials.js")).toEqual([skipped]);
  expect(await listCaveats("dials.js#large")).toEqual([
    `${skipped}; also check a smaller instance`,
  ]);
  expect(await check("dials.js#large")).toContain(
    "skipped  the deadlock check, and 2 extra audits that need a smaller instance\n",
  );
  expect(JSON.parse(await check("dials.js#large", "--json"))).toMatchObject({
    skipped: [{ check: "second-opinion" }, { check: "audit" }, { check: "deadlock" }],
  });
});

test("--workers 1 checks every target in the main thread", async () => {
  // The first check lasts long enough for other threads to start.
  const source = `${DIALS.replace("count: 7", "count: 3").replace("s.at[d] =", "pause(); $&")}
import { writeFileSync } from "node:fs";
import { isMainThread } from "node:worker_threads";
if (!isMainThread) writeFileSync("other-thread", "");
let pauseMs = 600;
function pause() {
  if (pauseMs > 0) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseMs);
  pauseMs = 0; // quorate-accept: it only delays the first step
}`;
  const project = createProject({ "dials.js": source });
  expect(await runCli(project, "check", "dials.js", "--workers=1")).toMatchObject({ status: 0 });
  expect(readdirSync(project)).not.toContain("other-thread");
});
