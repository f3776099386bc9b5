// Changes of leader-follower's mode, in virtual time.
import { cpSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { keyValue } from "../../../../impl/services/key-value/key-value.ts";
import { type Cluster, withCluster } from "./cluster.ts";
import { sleep } from "./virtual-clock.ts";

const IDS = ["a", "b", "c"];

/** Stops all nodes, and starts some in a mode. */
const restartIn = async (cluster: Cluster, mode: string, ids: readonly string[]) => {
  await cluster.stopAll();
  cluster.options = { config: { mode } };
  await Promise.all(ids.map((id) => cluster.start(id)));
};

/** Runs `body` on a cluster whose node c has written a checkpoint, and then missed a write. */
const withLaggingNode = (mode: string, body: (cluster: Cluster) => Promise<void>) =>
  withCluster("leaderFollower", async (cluster) => {
    cluster.options = { config: { mode } };
    await cluster.create(IDS, keyValue);
    while (cluster.nodes.c.node.state.discarded === 0)
      await cluster.nodes.c.put({ key: "k", value: "x".repeat(5_000) });
    await cluster.stop("c");
    await cluster.nodes.a.put({ key: "k", value: "new" });
    await body(cluster);
  });

test("a failover needs the answers of the earlier mode until the new one has committed", () =>
  withLaggingNode("semi-sync", async (cluster) => {
    for (let restarts = 0; restarts < 2; restarts++) {
      await restartIn(cluster, "sync", ["c"]);
      expect(await cluster.nodes.c.promote()).toEqual({ type: "too-few", answered: 1, needed: 2 });
    }
    const { also } = await cluster.nodes.c.status();
    expect(also).toMatchObject({ mode: "sync", "earlier modes": "semi-sync" });

    await restartIn(cluster, "sync", IDS);
    expect(await cluster.nodes.c.get({ key: "k" })).toMatchObject({ value: "new" });
    await restartIn(cluster, "sync", ["c"]);
    expect(await cluster.nodes.c.promote()).toMatchObject({ type: "leader", id: "c" });
  }));

test.each([
  ["semi-sync", "async", ["a"]],
  ["async", "semi-sync", ["a", "b"]],
])("a change from %s to %s needs only the nodes %j", (from, to, ids) =>
  withLaggingNode(from, async (cluster) => {
    await restartIn(cluster, to, ids);
    expect(await cluster.nodes.a.get({ key: "k" })).toMatchObject({ value: "new" });
  }),
);

test("a restored cluster has no earlier modes", () =>
  withLaggingNode("semi-sync", async (cluster) => {
    const file = await cluster.backUp("a");
    await restartIn(cluster, "sync", []);
    await cluster.restore(IDS, keyValue, file);
    expect((await cluster.nodes.c.status()).also).not.toHaveProperty("earlier modes");
  }));

test("nodes whose modes need different numbers of copies raise an alarm", () =>
  withLaggingNode("semi-sync", async (cluster) => {
    cluster.options = { config: { mode: "sync" } };
    await cluster.start("c");
    await sleep(1_000);
    expect((await cluster.nodes.a.status()).alarms).toEqual([
      expect.stringContaining("node c has copies 3, but this node has copies 2"),
    ]);
  }));

test("a stored log that went from majority to semi-sync to sync keeps its data and earlier mode", () =>
  withCluster("leaderFollower", async (cluster) => {
    cluster.install("c", IDS, keyValue);
    const stored = join(import.meta.dirname, "stored/changing-mode");
    cpSync(stored, cluster.installed.c.options.data, { recursive: true });
    await restartIn(cluster, "sync", ["c"]);
    const { get, status } = cluster.nodes.c;
    expect(await get({ key: "k", readConcern: "local" })).toMatchObject({ value: "new" });
    expect((await status()).also["earlier modes"]).toBe("semi-sync");
  }));
