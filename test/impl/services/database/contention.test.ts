// Tests transactions that contend for the same keys. A read with `forUpdate` locks its key, like
// SELECT FOR UPDATE. `virtualCluster` runs the real database in simulated time, and its `until`
// advances that time until a promise settles.
import { describe, expect, test } from "vitest";
import type { Transaction } from "../../../../impl/services/database/client/transaction.ts";
import { isLarge } from "../../../large.ts";
import { virtualCluster } from "./virtual-cluster.ts";

const ACCOUNTS = ["ann", "bob", "joe", "kim", "sue", "tom"];
const TRANSFERS = isLarge ? 64 : 18;
const forUpdate = true;

describe.each(["serializable", "snapshot"] as const)("%s", (isolation) => {
  const setUp = () => {
    const cluster = virtualCluster({ seed: 1, isolation });
    const retries: string[] = [];
    const run = <T>(body: (tx: Transaction) => Promise<T>, db = cluster.client()) =>
      db.transaction(body, { onRetry: (reason) => retries.push(reason) });
    return { ...cluster, retries, run };
  };

  test("concurrent transfers on 6 accounts commit with few retries", {
    timeout: 60_000,
  }, async () => {
    const { run, until, retries } = setUp();
    const expected = ACCOUNTS.map(() => 0);
    const transfers = Array.from({ length: TRANSFERS }, (_, i) => {
      // Cycles through the pairs of distinct accounts.
      const count = ACCOUNTS.length;
      const distance = 1 + (Math.floor(i / count) % (count - 1));
      const from = i % count;
      const to = (from + distance) % count;
      const amount = i;
      expected[from] -= amount;
      expected[to] += amount;
      return run(async (tx) => {
        const [payer, payee] = [await tx.get(ACCOUNTS[from]), await tx.get(ACCOUNTS[to])];
        await tx.put(ACCOUNTS[from], String(Number(payer) - amount));
        await tx.put(ACCOUNTS[to], String(Number(payee) + amount));
      });
    });
    await until(Promise.all(transfers));
    const rows = await until(run((tx) => tx.list()));
    expect(rows.map(({ value }) => Number(value))).toEqual(expected);
    expect(retries.length).toBeLessThan(2 * TRANSFERS);
  });

  test.each([1, 2_000])(
    "increments with forUpdate need no retry, for values of %i characters",
    async (length) => {
      const { run, until, retries } = setUp();
      const increment = async (tx: Transaction) => {
        const count = Number(await tx.get("count", { forUpdate }));
        await tx.put("count", String(count + 1).padEnd(length));
        return count;
      };
      const counts = await until(Promise.all(Array.from({ length: 6 }, () => run(increment))));
      expect(counts.sort()).toEqual([0, 1, 2, 3, 4, 5]);
      expect(retries).toEqual([]);
    },
  );

  test("a waiter is woken at once, whichever node it asks", async () => {
    const { run, until, time } = setUp();
    await until(run((tx) => tx.put("k", "")));

    // The lock is held for a different time in each round, so that polling could not pass by luck.
    for (let round = 0; round < 6; round++) {
      let releasedAt = 0;
      const holder = run(async (tx) => {
        await tx.get("k", { forUpdate });
        await time.sleep(1_000 + 70 * round);
        releasedAt = time.now();
      });
      const waiter = time.sleep(100).then(() => run((tx) => tx.get("k", { forUpdate })));
      const [wokenAt] = await until(Promise.all([waiter.then(time.now), holder]));
      expect(wokenAt).toBeGreaterThanOrEqual(releasedAt);
      expect(wokenAt - releasedAt).toBeLessThan(50);
    }
  });

  test("locks for update in opposite orders end in one retry", async () => {
    const { run, until, time, retries } = setUp();
    const append = (keys: string[]) =>
      run(async (tx) => {
        for (const key of keys) {
          await tx.put(key, `${(await tx.get(key, { forUpdate })) ?? ""}x`);
          await time.sleep(200);
        }
      });
    await until(Promise.all([append(["ann", "tom"]), append(["tom", "ann"])]));
    const rows = await until(run((tx) => tx.list()));
    expect(rows.map(({ value }) => value)).toEqual(["xx", "xx"]);
    expect(retries).toEqual(["deadlock"]);
  });

  test("a killed client's queued transactions time out together, not one after another", async () => {
    const { run, until, time, client } = setUp();
    await until(run((tx) => tx.put("k", "0")));

    // One transaction takes the lock and never ends. Four more queue up behind it.
    const killed = client();
    const hold = (tx: Transaction) => tx.get("k", { forUpdate }).then(() => new Promise(() => {}));
    for (let i = 0; i < 5; i++) void run(hold, killed);
    await until(time.sleep(200));
    killed.die();

    // The next writer waits for one timeout, not five.
    const start = time.now();
    await until(run((tx) => tx.put("k", "1")));
    expect(time.now() - start).toBeLessThan(8_000);
  });

  test("reading for update prevents write skew", async () => {
    const { run, until, time } = setUp();
    const claim = (own: string) =>
      run(async (tx) => {
        // Let both transactions start before either takes a lock on the claims.
        await tx.get("other");
        await time.sleep(100);
        const claims = [await tx.get("ann", { forUpdate }), await tx.get("tom", { forUpdate })];
        if (claims.every((value) => value === null)) await tx.put(own, "mine");
      });
    await until(Promise.all([claim("ann"), claim("tom")]));
    expect(await until(run((tx) => tx.list()))).toHaveLength(1);
  });
});

test("a lock for update does not block the readers of snapshots", async () => {
  const { client, until } = virtualCluster({ seed: 1, isolation: "snapshot" });
  const db = client();
  const read = db.transaction(async (tx) => {
    await tx.get("k", { forUpdate });
    await tx.put("k", "new");
    return db.transaction((other) => other.get("k"), { patienceMs: 100 });
  });
  expect(await until(read)).toBeNull();
});
