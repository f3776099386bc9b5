// A cluster under load goes through a backup, the loss of two of its three disks, a restore at new
// addresses, and a rolling upgrade of its state machine. A receipt is an acknowledged order, which
// must stay at its position with its price.
import { readdirSync, rmSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { raft } from "../../../../impl/consensus/raft/raft.ts";
import { backup } from "../../../../impl/kit/backup.ts";
import { connect } from "../../../../impl/kit/client.ts";
import { natural, z } from "../../../../impl/kit/fields.ts";
import { replicated } from "../../../../impl/kit/state-machine.ts";
import { RequestFailed } from "../../../../impl/runtime/tcp/request-failed.ts";
import { until } from "../../../support/until.ts";
import {
  newBackupFile,
  type Plan,
  planCluster,
  restoreCluster,
  startCluster,
  startNode,
  stopAll,
} from "./clusters.ts";

const commands = { add: { id: z.string(), padding: z.string() }, list: {} };
const results = {
  added: { position: natural, price: natural },
  orders: { orders: z.array(z.object({ id: z.string(), price: natural })) },
};

/** Every order costs 1. */
const v1 = replicated({
  name: "orders",
  commands,
  results,
  reads: ["list"],
  initial: () => ({ ids: [] as string[] }),
  apply: {
    add: ({ ids }, { id }) => ({ type: "added", position: ids.push(id) - 1, price: 1 }),
    list: ({ ids }) => ({ type: "orders", orders: ids.map((id) => ({ id, price: 1 })) }),
  },
});

/** New orders cost 2, so replaying an old command under these rules would change its price. */
const v2 = replicated({
  name: "orders",
  version: 2,
  previous: v1,
  migrate: ({ ids }) => ({ orders: ids.map((id) => ({ id, price: 1 })) }),
  commands,
  results,
  reads: ["list"],
  initial: () => ({ orders: [] as { id: string; price: number }[] }),
  apply: {
    add: ({ orders }, { id }) => ({
      type: "added",
      position: orders.push({ id, price: 2 }) - 1,
      price: 2,
    }),
    list: ({ orders }) => ({ type: "orders", orders }),
  },
});

interface Receipt {
  readonly id: string;
  readonly position: number;
  readonly price: number;
}

/** Starts a client at each node, which adds orders until it is stopped. */
const startLoad = ({ at }: Plan, name: string, padding: string) => {
  const receipts: Receipt[] = [];
  let isStopped = false;
  const clients = at.map((_, i) =>
    connect(raft(v1), { at: [...at.slice(i), ...at.slice(0, i)], timeoutMs: 60_000 }),
  );
  const loops = clients.map(async (client, i) => {
    for (let count = 0; !isStopped; count++) {
      const id = `${name}-${i}-${count}`;
      const result = await client.add({ id, padding }).catch((error: unknown) => {
        if (!(error instanceof RequestFailed)) throw error;
      });
      if (result?.type === "added")
        receipts.push({ id, position: result.position, price: result.price });
      else expect(result).toBeUndefined();
    }
  });
  const stop = async () => {
    isStopped = true;
    await stopAll(clients);
    await Promise.all(loops);
  };
  onTestFinished(stop);
  const waitForMore = () => {
    const target = receipts.length + 20;
    return until("more orders", () => receipts.length >= target, 120_000);
  };
  return { receipts, stop, waitForMore };
};

const listOrders = async ({ at }: Plan) => {
  const client = connect(raft(v1), { at, timeoutMs: 60_000 });
  const result = await client.list().finally(client.close);
  if (result.type !== "orders") throw new Error(JSON.stringify(result));
  return result.orders;
};

const expectReceipts = (orders: readonly object[], receipts: readonly Receipt[]) =>
  expect(receipts.map(({ position }) => orders[position])).toEqual(
    receipts.map(({ id, price }) => ({ id, price })),
  );

test("backed-up orders survive the loss of a majority, a restore and a rolling upgrade", async () => {
  const old = await planCluster("a", "b", "c");
  const oldNodes = await startCluster(raft(v1), old, { config: { keep: 20 } });
  // The padding makes the log span segments, and be compacted before the backup.
  const before = startLoad(old, "before", "x".repeat(100_000));
  const isCompacted = (id: string) =>
    readdirSync(old.optionsOf(id).data).includes("discarded.json");
  await until("compaction", () => old.ids.every(isCompacted), 120_000);
  const acknowledged = [...before.receipts];
  const file = newBackupFile();
  await backup(raft(v1), { file, at: old.at, timeoutMs: 60_000 });
  await before.waitForMore();

  // The survivor takes the lead, so that it has at least what the backup has.
  await oldNodes[0]["transfer-leadership"]({ to: "a" });
  await before.waitForMore();
  await stopAll(oldNodes.slice(1));
  for (const id of ["b", "c"]) rmSync(old.optionsOf(id).data, { recursive: true });
  await expect(
    backup(raft(v1), { file: newBackupFile(), at: old.at, timeoutMs: 1 }),
  ).rejects.toThrow("lost its majority");
  await before.stop();

  // The survivor keeps running, as a forgotten node would.
  const plan = await planCluster("x", "y", "z");
  await restoreCluster(raft(v1), file, plan);
  const nodes = await startCluster(raft(v1), plan);
  const held = await listOrders(plan);
  expectReceipts(held, acknowledged);
  expectReceipts(
    held,
    before.receipts.filter(({ position }) => position < held.length),
  );
  expect(held.length).toBeLessThan(before.receipts.length);

  const after = startLoad(plan, "after", "");
  const upgraded = [];
  for (const [i, id] of plan.ids.entries()) {
    await after.waitForMore();
    expect(after.receipts.filter(({ price }) => price !== 1)).toEqual([]);
    await nodes[i].close();
    upgraded.push(await startNode(raft(v2), plan.optionsOf(id)));
  }
  await until("the upgrade", () => after.receipts.at(-1)?.price === 2, 120_000);
  await after.waitForMore();
  await after.stop();

  // A restart of all nodes replays the log across the upgrade.
  await stopAll(upgraded);
  const restarted = await startCluster(raft(v2), plan);
  const orders = await listOrders(plan);
  expect(orders.slice(0, held.length)).toEqual(held);
  expectReceipts(orders, after.receipts);
  expect(new Set(orders.map(({ id }) => id)).size).toBe(orders.length);

  // The new code restores a backup from after the upgrade, and the old survivor's folder.
  const [upgradedFile, survivorFile] = [newBackupFile(), newBackupFile()];
  await backup(raft(v2), { file: upgradedFile, at: plan.at, timeoutMs: 60_000 });
  await stopAll([...restarted, oldNodes[0]]);
  await backup(raft(v2), { file: survivorFile, data: old.optionsOf("a").data });
  for (const [file, receipts] of [
    [upgradedFile, after.receipts],
    [survivorFile, acknowledged],
  ] as const) {
    const single = await planCluster("s");
    await restoreCluster(raft(v2), file, single);
    await startCluster(raft(v2), single);
    expectReceipts(await listOrders(single), receipts);
  }
});
