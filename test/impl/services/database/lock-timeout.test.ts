// `virtualCluster` runs the real database in simulated time, and its `until` advances that time
// until a promise settles. `patienceMs` limits how long a transaction waits.
import { expect, test } from "vitest";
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
