// Tests transactions that access a range while it moves between shards. `move("", 1)` moves the
// first key range, which holds "a" to "c" but not "z", to shard 1. `virtualCluster` runs the real
// database in simulated time, and its `until` advances that time until a promise settles.
import { expect, test } from "vitest";
import { virtualCluster } from "./virtual-cluster.ts";

test("a transaction that holds locks retries instead of waiting for a blocked range move", async () => {
  const cluster = virtualCluster({ seed: 1, isolation: "serializable" });
  const [one, other, mover] = [cluster.client(), cluster.client(), cluster.client()];
  const { sleep } = cluster.time;
  const reasons: string[] = [];
  // If all waited, they would deadlock: `first` needs the lock of `second` on "z", `second` needs
  // the moving range, and the move needs the lock of `first` on "a".
  const work = async () => {
    const first = one.transaction(async (tx) => {
      await tx.get("a");
      await sleep(5_000);
      await tx.put("z", "one");
    });
    const second = other.transaction(
      async (tx) => {
        const found = await tx.get("z");
        await sleep(reasons.length === 0 ? 6_000 : 0);
        await tx.put("b", `${await tx.get("b")} ${found}`);
      },
      { onRetry: (reason) => void reasons.push(reason) },
    );
    await sleep(1_000);
    // The move waits for the first transaction, and cannot be resumed until that one ends.
    mover.move("", 1).catch(() => undefined);
    await sleep(500);
    mover.die();
    // This read lets the client learn that the range has been moving for a long time.
    const third = other.transaction((tx) => tx.get("c"));
    await Promise.all([first, second, third]);
    return [await one.ranges(), await one.transaction((tx) => tx.list())];
  };
  const [ranges, rows] = await cluster.until(work());
  expect(reasons).toContain("moved");
  expect(ranges[0]).toEqual({ from: "", shard: 1, isMoving: false });
  expect(rows).toEqual([
    { key: "b", value: "null one" },
    { key: "z", value: "one" },
  ]);
});
