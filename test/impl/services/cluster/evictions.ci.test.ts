// Tests what clients and operators see of evictions. test/impl/kit/machine/evictions.test.ts has the
// rules of the nodes.
import { expect, test } from "vitest";
import { formatStatus } from "../../../../impl/cli/status.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { type LogName, logs, type Untyped } from "../../kit/machine/logs.ts";
import { type Cluster, withCluster } from "./cluster.ts";
import { sleep } from "./virtual-clock.ts";
import { linkFaults } from "./virtual-network.ts";

const IDS = ["a", "b", "c"];
const increment = { calls: [["INCR", "counter"]] };

let keys = 0;
const putNewKeys = async (client: Untyped, count: number, value = "") => {
  for (let i = 0; i < count; i++)
    await client.put({ key: "k", value }, { idempotencyKey: `key ${keys++}` });
};

const createStore = async (cluster: Cluster, maxSessions: number, ids = IDS) => {
  cluster.options = { maxSessions };
  await cluster.create(ids, keyValue);
  await putNewKeys(cluster.nodes.a, 1);
  const leader = cluster.nodes.a.leadership().leader;
  return {
    leader,
    follower: ids.find((id) => cluster.nodes[id].leadership().role !== "spare" && id !== leader)!,
  };
};

test.for(Object.keys(logs) as LogName[])(
  "%s: clients that were evicted while idle continue without an error",
  (log) =>
    withCluster(log, async (cluster) => {
      const { leader, follower } = await createStore(cluster, 4);
      const remote = cluster.connect([follower], keyValue);
      for (let round = 0; round < 3; round++) {
        const writes = [remote, remote, cluster.nodes[follower]].map((one) => one.run(increment));
        await Promise.all(writes);
        await putNewKeys(cluster.nodes[leader], 6);
        await sleep(1_000);
      }
      expect(await remote.get({ key: "counter" })).toMatchObject({ value: "9" });
      await putNewKeys(remote, 1);
      await remote.close();
    }),
);

test("a write that ran, and whose client is evicted before it resends it, ends unknown", () =>
  withCluster("raft", async (cluster) => {
    const { leader, follower } = await createStore(cluster, 4);
    const client = cluster.connect([follower, leader], keyValue);
    await client.run(increment);
    const { version } = cluster.stateOf(leader).machine;
    const outcome = client.run(increment).catch((error: Error) => error);
    while (cluster.stateOf(leader).machine.version === version) await sleep(0.1);
    linkFaults.set("client", "cut");
    await cluster.crash(follower);
    await putNewKeys(cluster.nodes[leader], 6);
    linkFaults.clear();
    expect(await outcome).toMatchObject({
      outcome: "unknown",
      message: expect.stringContaining("evicted this client's session"),
    });
    expect(await client.run(increment)).toMatchObject({ replies: [3] });
    await client.close();
  }));

test("the client of a spare reads on after its eviction, and writes after at most one error", () =>
  withCluster("primaryBackup", async (cluster) => {
    const { leader } = await createStore(cluster, 4);
    const spare = Object.values(cluster.nodes).find((node) => node.leadership().role === "spare");
    await spare.run(increment);
    await putNewKeys(cluster.nodes[leader], 6);
    expect(await spare.get({ key: "counter" })).toMatchObject({ value: "1" });
    await putNewKeys(cluster.nodes[leader], 6);
    await spare.run(increment).catch(() => spare.run(increment));
    expect(await spare.get({ key: "counter" })).toMatchObject({ value: "2" });
  }));

test("a client whose clock is far ahead does not lock out later clients", () =>
  withCluster("raft", async (cluster) => {
    await createStore(cluster, 2, ["a"]);
    const { now } = Date;
    Date.now = () => now() + 1e12;
    const ahead = cluster.connect(["a"], keyValue);
    Date.now = now;
    await ahead.run(increment);
    await putNewKeys(cluster.nodes.a, 4);
    const later = cluster.connect(["a"], keyValue);
    expect(await later.run(increment)).toMatchObject({ replies: [2] });
    await Promise.all([ahead.close(), later.close()]);
  }));

test("a snapshot keeps the order of use, and how far back the keys reach", () =>
  withCluster("raft", async (cluster) => {
    await createStore(cluster, 10, ["a"]);
    const client = cluster.connect(["a"], keyValue);
    await client.run(increment);
    for (let i = 0; i < 9; i++) {
      await putNewKeys(cluster.nodes.a, 1);
      await sleep(10_000);
    }
    // These writes cause checkpoints, and make the oldest session the most recently used.
    for (let i = 0; i < 20; i++) await client.put({ key: "k", value: "x".repeat(9_000) });
    await cluster.start("a");
    await putNewKeys(cluster.nodes.a, 2);
    await sleep(100);
    const status = await cluster.nodes.a.status();
    expect(status.sessions).toMatchObject({ count: 10, max: 10, evicted: 3 });
    expect(status.sessions.windowSeconds).toBeGreaterThanOrEqual(70);
    expect(status.sessions.windowSeconds).toBeLessThan(80);
    expect(formatStatus(status)).toMatch(
      /sessions +10 clients and keys, limit 10; 3 evicted; keys reach back 1 min 1\d s/,
    );
    await client.close();
  }));

test("a restored cluster goes on evicting, and still honors the latest keys", () =>
  withCluster("raft", async (cluster) => {
    await createStore(cluster, 4, ["a"]);
    await putNewKeys(cluster.nodes.a, 10);
    const first = await cluster.nodes.a.run(increment, { idempotencyKey: "latest" });
    const file = await cluster.backUp("a");
    await cluster.stopAll();
    await cluster.restore(["a"], keyValue, file);
    await putNewKeys(cluster.nodes.a, 2);
    expect(await cluster.nodes.a.run(increment, { idempotencyKey: "latest" })).toEqual(first);
    await putNewKeys(cluster.nodes.a, 10);
    await sleep(100);
    expect((await cluster.nodes.a.status()).sessions.count).toBe(4);
  }));
