// Backs up and restores a real database node twice, while one client stays connected.
import { expect, test } from "vitest";
import { backupDatabase, restoreDatabase } from "../../../../impl/services/database/backup.ts";
import { connectDatabase, startDatabase } from "../../../../impl/services/database/embedded.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";
import { newBackupFile, planCluster } from "../../runtime/backup/clusters.ts";

test("a backup of a restored node includes the write of a client that also used the original", async () => {
  const { optionsOf, at } = await planCluster("a");
  const start = (data: string) => startDatabase({ ...optionsOf("a"), data, election: [5, 10] });
  const [first, second, third] = [temporaryFolder(), temporaryFolder(), temporaryFolder()];
  const copy = async (from: string, data: string) => {
    const file = newBackupFile();
    const { warning } = await backupDatabase({ file, data: from });
    await restoreDatabase({ ...optionsOf("a"), file, data });
    expect(warning).toBeUndefined();
  };
  const client = connectDatabase({ at });
  const put = async (data: string, key: string) => {
    const node = await start(data);
    await client.transaction((tx) => tx.put(key, "1")).finally(node.close);
  };
  await put(first, "ann");
  await copy(first, second);
  // The client now sees log positions that the restored copy lacks. Its next write must not appear
  // to depend on them, or the second backup would leave that write out.
  for (const key of ["tom", "zoe"]) await put(first, key);
  await put(second, "bob");
  await client.close();
  await copy(second, third);
  const node = await start(third);
  const rows = await node.transaction((tx) => tx.list()).finally(node.close);
  expect(rows.map(({ key }) => key)).toEqual(["ann", "bob"]);
});
