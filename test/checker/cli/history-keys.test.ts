// In a history, a value such as [1, 5] could be a [key, value] pair, or a plain list.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { runCli } from "./run-cli.ts";

const READ_STARTS = { process: 2, type: "invoke", f: "read" };
const READ_ENDS = { process: 2, type: "ok", f: "read", value: [1, 5] };
const WRITES = [
  { process: 0, type: "invoke", f: "write", value: [1, 5] },
  { process: 0, type: "ok", f: "write", value: [1, 5] },
  { process: 0, type: "invoke", f: "write", value: [2, 6] },
  { process: 0, type: "ok", f: "write", value: [2, 6] },
];

const runHistory = (events: object[], ...flags: string[]) => {
  const cwd = temporaryFolder();
  writeFileSync(join(cwd, "input"), events.map((event) => JSON.stringify(event)).join("\n"));
  return runCli(cwd, "history", "input", ...flags);
};

test("history requires --keys if the verdict depends on whether values are pairs", async () => {
  // As pairs, this correctly reads key 1. As plain values, the read is stale.
  const lateRead = [...WRITES, READ_STARTS, READ_ENDS];
  expect(await runHistory(lateRead)).toMatchObject({
    status: 2,
    stderr: expect.stringContaining("--keys pairs or --keys field"),
  });
  expect((await runHistory(lateRead, "--keys", "pairs")).status).toBe(0);
  expect((await runHistory(lateRead, "--keys", "field")).status).toBe(1);
});

test("history needs no --keys if the history is valid either way", async () => {
  expect((await runHistory([READ_STARTS, ...WRITES, READ_ENDS])).status).toBe(0);
});
