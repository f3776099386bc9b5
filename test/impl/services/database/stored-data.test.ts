// The files in `stored/` were written by the release 5ddfb9d.
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { startDatabase } from "../../../../impl/services/database/embedded.ts";
import { shard } from "../../../../impl/services/database/shard.ts";
import type { Shard } from "../../../../impl/services/database/shard-tables.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";

const stored = join(import.meta.dirname, "stored");
const isolations = ["serializable", "snapshot"] as const;

// Each folder has a checkpoint with a transaction that is decided, but still holds its lock on
// "zoe". A move of a range and more commits follow it.
test.each(isolations)("a %s database opens whole", { timeout: 60_000 }, async (isolation) => {
  const data = temporaryFolder();
  cpSync(join(stored, isolation), data, { recursive: true });
  const db = await startDatabase({ data, isolation });
  const rows = await db.transaction((tx) => tx.list()).finally(db.close);
  expect(rows.map(({ key, value }) => `${key}=${value}`).join(" ")).toBe(
    "ann=5 constructor=é😀 cy=6 lee=8 tom=9 zoe=7",
  );
});

// Each line has a command and its result, with sorted blockers. The last has the final state.
test.each(isolations)("a %s log replays to the same results and state", (isolation) => {
  const lines = readFileSync(join(stored, "shard-logs.jsonl"), "utf8")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line))
    .filter(({ log }) => log === isolation);
  const expected: Shard = lines.pop().state;
  let state = shard.initial();
  for (const [i, { command, result }] of lines.entries()) {
    if (i % 25 === 0) state = JSON.parse(JSON.stringify(state));
    const actual = shard.apply[command.type as "lock"](state, command);
    if (actual.type === "waits") actual.for.sort();
    expect(actual).toEqual(result);
  }
  // Any command builds the tables, which drops history that no snapshot can read.
  shard.apply.waits(expected, { type: "waits" });
  expect(state).toEqual(expected);
});
