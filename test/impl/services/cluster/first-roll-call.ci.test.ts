// What a node does and says while it waits to meet its peers for the first time, in virtual time.
// procedures/slips/ has the slips that this catches, and the deployments that must still work.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import type { LogName } from "../../kit/machine/logs.ts";
import { type Cluster, withCluster } from "./cluster.ts";
import { sleep } from "./virtual-clock.ts";

const WAIT = "node a began on an empty folder, and serves nobody until it has met c";
const WRITE = { key: "k", value: "v" };

/** Starts a and b of three new nodes, with the default of `initialise`. */
const withTwoFounders = (log: LogName, body: (cluster: Cluster) => Promise<void>) =>
  withCluster(log, async (cluster) => {
    cluster.options = { initialise: undefined };
    for (const id of "abc") cluster.install(id, [..."abc"], keyValue);
    for (const id of "ab") await cluster.start(id);
    await sleep(2_000);
    await body(cluster);
  });

test("a waiting node tells its callers whom it waits for, and runs none of their requests", () =>
  withTwoFounders("raft", async (cluster) => {
    const client = cluster.connect(["a"], keyValue, 2_000);
    const failure = { outcome: "not-sent", message: expect.stringContaining(WAIT) };
    await expect(cluster.nodes.a.put(WRITE, { timeoutMs: 2_000 })).rejects.toMatchObject(failure);
    await expect(client.put(WRITE)).rejects.toMatchObject(failure);
    await expect(client.get({ key: "k", stale: true })).rejects.toMatchObject(failure);
    await client.close();

    await cluster.start("c");
    expect(await cluster.nodes.a.get({ key: "k" })).toMatchObject({ value: null });
  }));

test("the status names the missing peer, and one alarm follows if the wait lasts", () =>
  withTwoFounders("raft", async (cluster) => {
    const status = await cluster.nodes.a.status();
    expect([status.role, status.also, status.alarms]).toEqual(["waiting", { for: "c" }, undefined]);
    await sleep(60_000);
    expect((await cluster.nodes.a.status()).alarms).toEqual([expect.stringContaining(WAIT)]);
    expect(cluster.lines.filter((line) => line.includes(`ALARM: ${WAIT}`))).toHaveLength(1);

    await cluster.start("c");
    await cluster.nodes.a.put(WRITE);
    expect((await cluster.nodes.a.status()).alarms).toBeUndefined();
  }));

test("requests that were sent during the wait run in order once it ends", () =>
  withTwoFounders("raft", async (cluster) => {
    const writes = ["1", "2", "3"].map((value) => cluster.nodes.a.put({ key: "k", value }));
    await sleep(2_000);
    await cluster.start("c");
    expect((await Promise.all(writes)).map(({ version }) => version)).toEqual([1, 2, 3]);
  }));

test("a waiting node neither leads nor gives a backup", () =>
  withTwoFounders("leaderFollower", async (cluster) => {
    await expect(cluster.backUp("a")).rejects.toThrow("still starting");
    expect([...cluster.jobs]).toEqual([]);
    await cluster.start("c");
    await cluster.nodes.a.put(WRITE);
    expect([...cluster.jobs]).toEqual(["a"]);
  }));

test("a node that has met all its peers restarts without them", () =>
  withTwoFounders("raft", async (cluster) => {
    await cluster.start("c");
    await sleep(2_000);
    await cluster.stopAll();
    for (const id of "ab") await cluster.start(id);
    expect(await cluster.nodes.a.put(WRITE)).toMatchObject({ value: "v" });
  }));

test.each([
  ["of format 1", '{"format":1,"met":["b"]}', "c"],
  ["that is damaged", '{"format":1,"me', "b, c"],
])("a node with a record of meetings %s waits for the right peers", (_, text, missing) =>
  withTwoFounders("raft", async (cluster) => {
    await cluster.stopAll();
    writeFileSync(join(cluster.installed.a.options.data, ".roll-call.json"), text);
    await cluster.start("a");
    expect((await cluster.nodes.a.status()).also).toEqual({ for: missing });
  }),
);
