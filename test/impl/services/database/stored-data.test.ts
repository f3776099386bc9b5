// Today's database must read the data of earlier releases. The release 5ddfb9d wrote the files in
// `stored/`: a node's folder for each isolation level, and the commands that one shard applied. A
// shard is the state machine that holds the rows and locks of some key ranges.
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { startDatabase } from "../../../../impl/services/database/embedded.ts";
import { shard } from "../../../../impl/services/database/shard.ts";
import type { Shard } from "../../../../impl/services/database/shard-tables.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";

const COMMANDS_PER_SNAPSHOT = 25;

const stored = join(import.meta.dirname, "stored");
const isolations = ["serializable", "snapshot"] as const;

// Each folder has a checkpoint with a transaction that is decided, but still holds its lock on
// "zoe". A move of a range and more commits follow it.
test.each(isolations)(
  "a stored %s database opens with all its committed rows",
  async (isolation) => {
    const data = temporaryFolder();
    cpSync(join(stored, isolation), data, { recursive: true });
    const db = await startDatabase({ data, isolation });
    const rows = await db.transaction((tx) => tx.list()).finally(db.close);
    expect(rows.map(({ key, value }) => `${key}=${value}`).join(" ")).toBe(
      "ann=5 constructor=é😀 cy=6 lee=8 tom=9 zoe=7",
    );
  },
);

// Each line has a command and its result, and the last has the final state.
test.each(isolations)(
  "replaying a %s shard's commands gives the earlier release's results and state",
  (isolation) => {
    const lines = readFileSync(join(stored, "shard-logs.jsonl"), "utf8")
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line))
      .filter(({ log }) => log === isolation);
    const expected: Shard = lines.pop().state;
    let state = shard.initial();
    for (const [i, { command, result }] of lines.entries()) {
      // Saving and reloading the state, as a snapshot does, must not affect later results.
      if (i % COMMANDS_PER_SNAPSHOT === 0) state = JSON.parse(JSON.stringify(state));
      const actual = shard.apply[command.type as "lock"](state, command);
      // A blocked command lists the transactions that it waits for. The file has them sorted.
      if (actual.type === "waits") actual.for.sort();
      expect(actual).toEqual(result);
    }
    // Today's shard drops row versions that no transaction can read when it first runs a command.
    // Run a read-only one on the stored state too, so that the two are comparable.
    shard.apply.waits(expected, { type: "waits" });
    expect(state).toEqual(expected);
  },
);
