// Clusters with the same names and addresses must not be taken for one another, in virtual time.
import { expect, test } from "vitest";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { type Cluster, withCluster } from "./cluster.ts";

const IDS = ["a", "b"];

/** Returns the version of the write. */
const put = async ({ nodes }: Cluster, key: string): Promise<number> =>
  (await nodes.a.put({ key, value: "" })).version;

/** Runs a new cluster for one write. Returns backups of it while it ran, and of a node's folder. */
const createBackups = async (cluster: Cluster) => {
  await cluster.create(IDS, keyValue);
  await put(cluster, "old");
  const running = await cluster.backUp("a");
  await cluster.stopAll();
  return { running, folder: await cluster.backUp("b") };
};

test.each(["raft", "multiPaxos", "zab"] as const)(
  "%s refuses to choose between the backups of two clusters of the same name",
  (log) =>
    withCluster(log, async (cluster) => {
      const [own, other] = [await createBackups(cluster), await createBackups(cluster)];
      await expect(cluster.restore(IDS, keyValue, [own.running, other.folder])).rejects.toThrow(
        "different clusters",
      );
      await cluster.restore(IDS, keyValue, [own.running, own.folder]);
    }),
);

test("the folders of restored nodes that have not met yet can be restored together", () =>
  withCluster("raft", async (cluster) => {
    const { running } = await createBackups(cluster);
    await cluster.restore(IDS, keyValue, running);
    await cluster.stopAll();
    await cluster.restore(IDS, keyValue, [await cluster.backUp("a"), await cluster.backUp("b")]);
    expect(await cluster.nodes.a.get({ key: "old" })).toMatchObject({ value: "" });
  }));

test("a watch cannot resume from a version of another restore of the same backup", () =>
  withCluster("raft", async (cluster) => {
    const { running } = await createBackups(cluster);
    const earlierVersions: number[] = [];
    // With several restores, the earlier versions are both lower and higher than the current one.
    for (let i = 0; i < 5; i++) {
      await cluster.restore(IDS, keyValue, running);
      const version = await put(cluster, "first");
      await put(cluster, "second");
      for (const seen of earlierVersions)
        await expect(cluster.nodes.a.watch({ from: seen + 1 }).next()).rejects.toThrow("restored");
      earlierVersions.push(version);
      await cluster.stopAll();
    }
  }));

test("a watch that begins after a restore sees the first write", () =>
  withCluster("raft", async (cluster) => {
    await cluster.restore(IDS, keyValue, (await createBackups(cluster)).running);
    const watch = cluster.nodes.a.watch();
    await cluster.nodes.a.get({ key: "old" });
    const from = await put(cluster, "first");
    expect((await watch.next()).value.key).toBe("first");
    expect((await cluster.nodes.a.watch({ from }).next()).value.key).toBe("first");
  }));
