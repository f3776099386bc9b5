import { execFileSync } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { omitProgress, spawnCli } from "./spawn-cli.ts";

const cwd = temporaryFolder("suite");

const readCpuSeconds = (pid: number): number =>
  execFileSync("ps", ["-o", "time=", "-p", String(pid)], { encoding: "utf8" })
    .split(":")
    .reduce((seconds, part) => 60 * seconds + Number(part), 0);

test("Ctrl-C stops all threads of a parallel search", async () => {
  const target = ["two-phase-commit", "--constants", '{"resourceManagers":11}'];
  const { child, ended } = spawnCli(cwd, "check", ...target, "--workers", "2", "--json");
  // The second thread joins only after a few seconds of work, however busy the machine is.
  while (readCpuSeconds(child.pid!) < 12) await sleep(1000);
  child.kill("SIGINT");
  const { status, stdout, stderr } = await ended;
  expect(JSON.parse(stdout)).toMatchObject({
    verdict: "incomplete",
    stoppedBy: "interrupted",
    workers: { asked: 2, used: 2 },
  });
  expect(omitProgress(stderr)).toMatch(/^interrupted: .*\n$/);
  expect(status).toBe(3);
});
