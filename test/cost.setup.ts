// `TEST_COSTS=costs.jsonl npm test` records the CPU time of each test file, with that of the processes that it started and that
// have ended. It says more than a duration where other work runs on the machine.
import { appendFileSync, readFileSync } from "node:fs";
import { relative } from "node:path";
import { afterAll, expect } from "vitest";

const file = process.env.TEST_COSTS;

/** Seconds of this process, and of its children: fields 14 to 17 of `/proc/self/stat`, in hundredths. */
const readCpuSeconds = (): readonly [own: number, children: number] => {
  const fields = readFileSync("/proc/self/stat", "utf8")
    .replace(/^.*\) /, "")
    .split(" ")
    .slice(11, 15)
    .map(Number);
  return [(fields[0] + fields[1]) / 100, (fields[2] + fields[3]) / 100];
};

const [own, children] = readCpuSeconds();

afterAll(() => {
  if (!file) return;
  const now = readCpuSeconds();
  const path = relative(process.cwd(), expect.getState().testPath ?? "");
  appendFileSync(
    file,
    `${JSON.stringify({ path, before: own, own: now[0] - own, children: now[1] - children })}\n`,
  );
});
