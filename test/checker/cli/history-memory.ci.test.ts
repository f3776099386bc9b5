// Runs `quorate history` under a small heap.
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { builtCommand } from "../../build.setup.ts";
import { isLarge } from "../../large.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";

const [OPERATIONS, HEAP_MIB] = isLarge ? [1_500_000, 512] : [200_000, 32];

const formatOperation = (f: string, value: number, start: number) =>
  `${JSON.stringify({ process: 1, type: "ok", f, key: "x", value, start, end: start + 1 })}\n`;
const formatWrites = (count: number) =>
  Array.from({ length: count }, (_, i) => formatOperation("write", i, 2 * i)).join("");

const runHistory = (shellArguments: string, files: Record<string, string>) => {
  const cwd = temporaryFolder();
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  const script = `"$0" "$1" history --json ${shellArguments}`;
  const { status, stdout, stderr } = spawnSync(
    "bash",
    ["-c", script, process.execPath, builtCommand],
    {
      cwd,
      encoding: "utf8",
      env: { ...process.env, NODE_OPTIONS: `--max-old-space-size=${HEAP_MIB}` },
    },
  );
  const verdicts = stdout.split("\n").flatMap((line) => (line ? JSON.parse(line).verdict : []));
  return { status, verdicts, stderr: stderr.replace(/^.*: checking .*\n/gm, "") };
};

test("a history that exceeds the heap gets advice, and the next file is still checked", () => {
  const files = { large: formatWrites(OPERATIONS), small: formatWrites(OPERATIONS / 100) };
  expect(runHistory("large small", files)).toEqual({
    status: 2,
    verdicts: ["holds"],
    stderr: `quorate: large does not fit into Node's heap of ${HEAP_MIB} MiB. Give the command more memory, as with NODE_OPTIONS=--max-old-space-size=4096, or check a part of the run.\n`,
  });
});

test("stdin and a pipe of the shell get their verdicts", () => {
  const files = { good: formatWrites(2), stale: formatWrites(2) + formatOperation("read", 0, 9) };
  expect(runHistory("- <(cat stale) < good", files)).toEqual({
    status: 1,
    verdicts: ["holds", "violated"],
    stderr: "",
  });
});

test("an error in a history names its line", () => {
  expect(runHistory("broken", { broken: `${formatWrites(3)}{oops}\n` })).toMatchObject({
    status: 2,
    stderr: expect.stringMatching(/^quorate: broken:4:2: expected/),
  });
});
