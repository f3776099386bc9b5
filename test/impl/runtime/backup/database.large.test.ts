// A backup of the database holds whole transactions, although its shards have separate logs.
import { expect, onTestFinished, test } from "vitest";
import { backupDatabase, restoreDatabase } from "../../../../impl/services/database/backup.ts";
import { database } from "../../../../impl/services/database/database.ts";
import {
  type DatabaseOptions,
  startDatabase,
} from "../../../../impl/services/database/embedded.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";
import { until } from "../../../support/until.ts";
import { newBackupFile, planCluster, stopAll } from "./clusters.ts";

const startNode = async (options: DatabaseOptions) => {
  const node = await startDatabase({ ...options, shards: 2 });
  onTestFinished(node.close);
  return node;
};

test.each(["serializable", "snapshot"] as const)(
  "with %s isolation, backups under load have whole transactions",
  async (isolation) => {
    const plan = await planCluster("a", "b", "c");
    const nodes = await Promise.all(
      plan.ids.map((id) => startNode({ ...plan.optionsOf(id), isolation })),
    );
    // Each transaction writes its number to both shards.
    let acknowledged = 0;
    let isDone = false;
    const load = (async () => {
      while (!isDone) {
        await nodes[1].transaction(async (tx) => {
          await tx.put("a", String(acknowledged + 1));
          await tx.put("z", String(acknowledged + 1));
        });
        acknowledged++;
      }
    })();
    const backups: { file: string; atLeast: number }[] = [];
    for (let i = 0; i < 12; i++) {
      await until("more transactions", () => acknowledged > (backups.at(-1)?.atLeast ?? 0));
      backups.push({ file: newBackupFile(), atLeast: acknowledged });
      const result = await backupDatabase({
        file: backups[i].file,
        at: plan.at[i % 3],
        timeoutMs: 60_000,
      });
      expect(result.warning).toBeUndefined();
    }
    isDone = true;
    await load;
    await stopAll(nodes);
    const file = newBackupFile();
    const { warning } = await backupDatabase({ file, data: plan.optionsOf("b").data });
    expect(warning ?? "").not.toContain("earlier release");
    backups.push({ file, atLeast: 1 });

    await Promise.all(
      backups.map(async ({ file, atLeast }) => {
        const data = temporaryFolder();
        await restoreDatabase({ file, data });
        const node = await startNode({ data, isolation, election: [5, 10] });
        const [a, z] = await node.transaction(async (tx) => [await tx.get("a"), await tx.get("z")]);
        expect(a).toBe(z);
        expect(Number(a)).toBeGreaterThanOrEqual(atLeast);
        expect(await node.members()).toMatchObject([{ id: "a" }]);
      }),
    );
  },
);

test("an idle node's folder is restored with its number of shards", async () => {
  const [old, data, file] = [temporaryFolder(), temporaryFolder(), newBackupFile()];
  const first = await startNode({ data: old, election: [5, 10] });
  await first.transaction((tx) => tx.put("z", "1"));
  await first.close();
  await backupDatabase({ file, data: old });
  await restoreDatabase({ file, data });
  const second = await startNode({ data, election: [5, 10] });
  expect(await second.transaction((tx) => tx.get("z"))).toBe("1");
});

test("the members of each group need an admin, and malformed commands are left to validation", () => {
  const isAdmin = (type: string, command: unknown) =>
    database.isAdminCommand?.({ type, command } as never);
  expect([
    isAdmin("shard", { type: "remove-member" }),
    isAdmin("directory", { type: "add-member" }),
  ]).toEqual([true, true]);
  for (const command of [{ type: "members" }, { type: "read" }, null, 7])
    expect(isAdmin("shard", command)).toBe(false);
  expect(isAdmin("constructor", { type: "add-member" })).toBe(false);
});
