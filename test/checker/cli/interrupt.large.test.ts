import { expect, test } from "vitest";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { spawnCli } from "./spawn-cli.ts";

const cwd = temporaryFolder("suite");

// The second thread joins only after a few seconds.
test("Ctrl-C stops all threads of a parallel search", async () => {
  const target = ["two-phase-commit", "--constants", '{"resourceManagers":11}'];
  const { child, ended } = spawnCli(cwd, "check", ...target, "--workers", "2", "--json");
  setTimeout(() => child.kill("SIGINT"), 10_000);
  const { status, stdout, stderr } = await ended;
  expect(JSON.parse(stdout)).toMatchObject({
    verdict: "incomplete",
    stoppedBy: "interrupted",
    workers: { asked: 2, used: 2 },
  });
  expect(stderr).toMatch(/^interrupted: .*\n$/);
  expect(status).toBe(3);
});
