// `virtualCluster` runs the real database in simulated time, and its `until` advances that time
// until a promise settles. `patienceMs` limits how long a transaction waits.
import { expect, test } from "vitest";
import type { Transaction } from "../../../../impl/services/database/client/transaction.ts";
import type { Isolation } from "../../../../impl/services/database/directory.ts";
import { formatTransactionName } from "../../../../impl/services/database/schema.ts";
import { shard } from "../../../../impl/services/database/shard.ts";
import { getTables } from "../../../../impl/services/database/shard-tables.ts";
import { onKey } from "../../../../impl/transactions/two-phase-locking/lock-manager.ts";
import { virtualCluster } from "./virtual-cluster.ts";

test("a transaction that times out on a lock aborts and releases its other locks", async () => {
  const cluster = virtualCluster({ seed: 1, isolation: "serializable" });
  const { time } = cluster;
  const [holder, waiter] = [cluster.client(), cluster.client()];
  const work = holder.transaction(async (held) => {
    // This read locks "tom", so the writer below can lock only "ann".
    await held.get("tom");
    const writing = waiter.transaction(
      async (tx) => {
        for (const key of ["ann", "tom"]) await tx.put(key, "1");
      },
      { patienceMs: 500 },
    );
    return Promise.race([writing.catch((error) => error), time.sleep(3_000)]);
  });
  expect(await cluster.until(work)).toMatchObject({
    name: "TransactionFailed",
    outcome: "aborted",
  });
  // Listing all keys would time out if "ann" were still locked.
  expect(await cluster.until(holder.transaction((tx) => tx.list(), { patienceMs: 1_000 }))).toEqual(
    [],
  );
});

const ISOLATIONS = ["serializable", "snapshot"] as const;

/** Starts a transaction that locks `stock/lamp`, and then waits for `resume` before it writes it. */
const holdLamp = async (isolation: Isolation, patienceMs: number) => {
  const cluster = virtualCluster({ seed: 1, isolation, size: 1 });
  let [markLocked, resume] = [() => {}, () => {}];
  const locked = new Promise<void>((resolve) => (markLocked = resolve));
  const resumed = new Promise<void>((resolve) => (resume = resolve));
  const run = async (tx: Transaction) => {
    await tx.get("stock/lamp", { forUpdate: true });
    markLocked();
    await resumed;
    await tx.put("stock/lamp", "holder");
    return "committed";
  };
  const holder = cluster.client().transaction(run, { patienceMs }).catch(String);
  await cluster.until(locked);
  const transact = (run: (tx: Transaction) => Promise<unknown>, patienceMs: number) =>
    cluster.until(cluster.client().transaction(run, { patienceMs }).catch(String));
  return { cluster, holder, resume, transact };
};

test.each(ISOLATIONS)("%s: a transaction past its deadline loses its locks", async (isolation) => {
  const { cluster, holder, resume, transact } = await holdLamp(isolation, 1_000);
  expect(await transact((tx) => tx.put("stock/lamp", "waiter"), 20_000)).toBeUndefined();
  void cluster.time.sleep(1).then(resume);
  expect(await cluster.until(holder)).toContain("the transaction had no effect");
  expect(await transact((tx) => tx.get("stock/lamp"), 1_000)).toBe("waiter");
});

test.each(ISOLATIONS)("%s: a late transaction commits if nobody waits", async (isolation) => {
  const { cluster, holder, resume } = await holdLamp(isolation, 1_000);
  void cluster.time.sleep(10_000).then(resume);
  expect(await cluster.until(holder)).toBe("committed");
});

test.each(ISOLATIONS)("%s: a wait that times out names the key and its holder", async (level) => {
  const { cluster, holder, resume, transact } = await holdLamp(level, 60_000);
  const writeThree = async (tx: Transaction) => {
    for (const item of ["desk", "lamp", "rug"]) await tx.put(`stock/${item}`, "waiter");
  };
  expect(await transact(writeThree, 8_000)).toMatch(
    /a lock on the key "stock\/lamp", held by the transaction \d{16}\.\w+@2, which began [89]\.\d s ago/,
  );
  // The holder has kept its locks, because it is within its deadline.
  void cluster.time.sleep(1).then(resume);
  expect(await cluster.until(holder)).toBe("committed");
});

test("a list that times out names its range, even with no patience at all", async () => {
  const { transact } = await holdLamp("serializable", 60_000);
  expect(await transact((tx) => tx.list({ prefix: "stock/" }), 0)).toContain(
    'a lock on the keys from "stock/" until "stock0", held by the transaction',
  );
});

test("the answer to a wait names the blocked span, whatever its timeout", () => {
  const state = shard.initial();
  const [holder, waiter] = [1, 2].map((startMs) => formatTransactionName(startMs, "x", 0));
  for (const name of [holder, waiter]) getTables(state).locks.acquire(name, onKey("k"), true);
  const ask = (timeoutMs: number) =>
    shard.apply.wait(state, { type: "wait", transaction: waiter, until: "granted", timeoutMs });
  for (const timeoutMs of [0, 1])
    expect(ask(timeoutMs)).toEqual({ type: "waits", for: [holder], span: onKey("k") });
});
