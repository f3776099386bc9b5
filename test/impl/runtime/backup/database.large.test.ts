// The database's shards have separate logs, but a backup must never hold only a part of a
// transaction. The keys "a" and "z" are in different shards. `planCluster` picks a free address and
// a folder for each node.
import { expect, onTestFinished, test } from "vitest";
import { backupDatabase, restoreDatabase } from "../../../../impl/services/database/backup.ts";
import {
  type DatabaseOptions,
  startDatabase,
} from "../../../../impl/services/database/embedded.ts";
import { sampleEvenly } from "../../../support/sample-evenly.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";
import { until } from "../../../support/until.ts";
import { newBackupFile, planCluster, stopAll } from "./clusters.ts";

const startNode = async (options: DatabaseOptions) => {
  const node = await startDatabase({ ...options, shards: 2 });
  onTestFinished(node.close);
  return node;
};

test.each(sampleEvenly(["serializable", "snapshot"] as const, 1))(
  "with %s isolation, a backup under load holds all of a transaction's writes or none",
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
    // `atLeast` is the number of transactions that the backup must hold.
    const backups: { file: string; atLeast: number }[] = [];
    for (let i = 0; i < 9; i++) {
      await until(
        "more transactions",
        () => acknowledged > (backups.at(-1)?.atLeast ?? 0),
        120_000,
      );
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
    // A folder's backup may warn that it leaves out the last entries. It must not warn of clients
    // of an earlier release, whose transactions cannot be ordered across shards: none took part.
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
        // The restored node forms a new cluster of its own.
        expect(await node.members()).toMatchObject([{ id: "a" }]);
      }),
    );
  },
);
