import { join } from "node:path";
import { expect, test } from "vitest";
import { raft } from "../../../../impl/consensus/raft/raft.ts";
import { startDatabase } from "../../../../impl/entries/database.ts";
import { type AnyNode, GroupNode } from "../../../../impl/kit/groups.ts";
import { start } from "../../../../impl/kit/start.ts";
import { database } from "../../../../impl/services/database/database.ts";
import { shard } from "../../../../impl/services/database/shard.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";

/** Creates a database of two shards with one row, and returns its folder. */
const createDatabase = async (): Promise<string> => {
  const data = join(temporaryFolder(), "data");
  const db = await startDatabase({ data, shards: 2, election: [5, 10] });
  await db.transaction((tx) => tx.put("row", "1"));
  await db.close();
  return data;
};

const restart = async (data: string, options: { shards?: number }) => {
  const warnings: string[] = [];
  const note = (_: object, line: string) => void warnings.push(line);
  const logger = { info: () => {}, warn: note, error: note };
  const db = await startDatabase({ data, ...options, election: [5, 10], logger });
  const row = await db.transaction((tx) => tx.get("row"));
  await db.close();
  return { row, warnings };
};

test("a higher `shards` is ignored with a warning, and the original one works afterwards", async () => {
  const data = await createDatabase();
  expect(await restart(data, { shards: 4 })).toEqual({
    row: "1",
    warnings: [expect.stringContaining("shards: this database has 2, not 4")],
  });
  expect(await restart(data, { shards: 2 })).toEqual({ row: "1", warnings: [] });
});

test("a restart without `shards` keeps a number below the default, without a warning", async () => {
  const data = await createDatabase();
  expect(await restart(data, {})).toEqual({ row: "1", warnings: [] });
  expect(await restart(data, { shards: 2 })).toEqual({ row: "1", warnings: [] });
});

test("a folder on which an earlier release raised `shards` starts with the raised number", async () => {
  const data = await createDatabase();
  // Releases up to 0.7.0 started every configured shard, which logs its members.
  const startThirdShard = (node: AnyNode) => {
    const state = (node.state as { shard: unknown[] }).shard[2];
    raft(shard).start?.(new GroupNode(node, state, "shard", 2) as never);
  };
  const earlier = { ...database, start: startThirdShard as never };
  await (await start(earlier, { data, config: { shards: 3 } })).close();
  await expect(restart(data, { shards: 2 })).rejects.toThrow("the log contains shard 2");
  expect(await restart(data, { shards: 3 })).toEqual({ row: "1", warnings: [] });
});
