// Changes of leader-follower's mode, in virtual time.
import { cpSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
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

test("a start in the wrong mode that got no leader does not block the right mode", () =>
  withCluster("leaderFollower", async (cluster) => {
    cluster.options = { config: { mode: "majority" } };
    await cluster.create([..."abcde"], keyValue);
    await cluster.nodes.a.put({ key: "k", value: "new" });
    await restartIn(cluster, "semi-sync", IDS);
    expect(await cluster.nodes.b.promote()).toMatchObject({ type: "too-few", needed: 4 });
    await restartIn(cluster, "majority", IDS);
    expect(await cluster.nodes.a.get({ key: "k" })).toMatchObject({ value: "new" });
  }));

test("a new cluster that got no leader in the wrong mode starts in the right one", () =>
  withCluster("leaderFollower", async (cluster) => {
    for (const id of IDS) cluster.install(id, [..."abcde"], keyValue);
    await restartIn(cluster, "semi-sync", IDS);
    await sleep(3_000);
    await restartIn(cluster, "majority", IDS);
    expect(await cluster.nodes.a.put({ key: "k", value: "new" })).toMatchObject({ value: "new" });
  }));

test("a follower that gets a new mode before its leader does remembers the leader's mode", () =>
  withLaggingNode("semi-sync", async (cluster) => {
    cluster.options = { config: { mode: "sync" } };
    await cluster.start("c");
    await cluster.nodes.c.get({ key: "k" });
    await restartIn(cluster, "sync", ["c"]);
    expect(await cluster.nodes.c.promote()).toMatchObject({ type: "too-few", needed: 2 });
  }));

test("a leader that ran alone in sync does not erase what a majority wrote without it", () =>
  withCluster("leaderFollower", async (cluster) => {
    cluster.options = { config: { mode: "sync" } };
    await cluster.create(IDS, keyValue);
    await cluster.nodes.a.put({ key: "k", value: "old" });
    await restartIn(cluster, "sync", ["c"]);
    expect(await cluster.nodes.c.promote()).toMatchObject({ type: "leader", id: "c" });
    await expect(cluster.nodes.c.put({ key: "k", value: "unanswered" })).rejects.toThrow();

    await restartIn(cluster, "majority", ["a", "b"]);
    expect(await cluster.nodes.a.put({ key: "k", value: "new" })).toMatchObject({ value: "new" });
    await restartIn(cluster, "majority", IDS);
    for (const id of IDS)
      expect(await cluster.nodes[id].get({ key: "k" })).toMatchObject({ value: "new" });
  }));

test("a leader in sync holds writes back until all nodes follow it, and then runs them in order", () =>
  withCluster("leaderFollower", async (cluster) => {
    cluster.options = { config: { mode: "sync" } };
    await cluster.create(IDS, keyValue);
    await cluster.nodes.a.put({ key: "k", value: "old" });
    await cluster.stop("c");
    const { a, b } = cluster.nodes;
    expect(await a.promote()).toMatchObject({ type: "leader", id: "a" });
    await expect(cluster.backUp("a")).rejects.toThrow("cannot confirm that it still leads");
    const writes = Promise.all(["first", "second"].map((value) => b.put({ key: "k", value })));
    await sleep(2_000);
    expect(await a.get({ key: "k", readConcern: "local" })).toMatchObject({ value: "old" });
    await cluster.start("c");
    await writes;
    expect(await a.get({ key: "k" })).toMatchObject({ value: "second" });
  }));

/** Runs `body` with the folder of node c taken from `stored/`. */
const withStoredLog = (name: string, body: (cluster: Cluster) => Promise<void>) =>
  withCluster("leaderFollower", (cluster) => {
    cluster.install("c", IDS, keyValue);
    const stored = join(import.meta.dirname, "stored", name);
    cpSync(stored, cluster.installed.c.options.data, { recursive: true });
    return body(cluster);
  });

// Release 0.6.0 wrote the first log in semi-sync. The second is the first after a failover in sync.
test.each(["unrecorded-mode", "possible-mode"])(
  "a node with the stored log %s is not promoted alone in sync",
  (name) =>
    withStoredLog(name, async (cluster) => {
      for (let restarts = 0; restarts < 2; restarts++) {
        await restartIn(cluster, "sync", ["c"]);
        const { get, promote } = cluster.nodes.c;
        expect(await promote()).toEqual({ type: "too-few", answered: 1, needed: 2 });
        expect(await get({ key: "k", readConcern: "local" })).toMatchObject({ value: "old" });
      }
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
  withStoredLog("changing-mode", async (cluster) => {
    await restartIn(cluster, "sync", ["c"]);
    const { get, status } = cluster.nodes.c;
    expect(await get({ key: "k", readConcern: "local" })).toMatchObject({ value: "new" });
    expect((await status()).also["earlier modes"]).toBe("semi-sync");
  }));
