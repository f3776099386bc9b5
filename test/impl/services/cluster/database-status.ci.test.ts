import { join } from "node:path";
import { expect, test } from "vitest";
import { startDatabase } from "../../../../impl/entries/database.ts";
import { addressOf, withCluster } from "./cluster.ts";
import { eventually, sleep } from "./virtual-clock.ts";

test("a database's status shows how far a node lags, until it has caught up", () =>
  withCluster("raft", async ({ folder }) => {
    const peers = { a: addressOf("a"), b: addressOf("b"), c: addressOf("c") };
    const startNode = (id: string) =>
      startDatabase({ id, peers, data: join(folder, id), initialise: true });
    const a = await startNode("a");
    // A new node first waits for callers.
    await sleep(4_000);
    expect((await a.status()).also).toEqual({ groups: 4, leaderless: 4, committed: 0 });

    const b = await startNode("b");
    for (const key of "ajz") await a.transaction((tx) => tx.put(key, key));
    await sleep(1_000);
    const measureLag = async () => {
      const statuses = await Promise.all([a.status(), b.status()]);
      return statuses.reduce((sum, status) => sum + (status.peers.c.behind ?? 0), 0);
    };
    const { also } = await a.status();
    expect(also?.committed).toBeGreaterThan(3);
    expect(also).toEqual({ groups: 4, leaderless: 0, committed: await measureLag() });

    const c = await startNode("c");
    await eventually(async () => {
      expect(await measureLag()).toBe(0);
      expect((await c.status()).also).toEqual((await a.status()).also);
    });
    await Promise.all([a, b, c].map((node) => node.close()));
  }));
