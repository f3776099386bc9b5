// Ranges on their way, and transactions that meet them.
import { expect, test } from "vitest";
import { virtualCluster } from "./virtual-cluster.ts";

test("who holds locks does not wait for a range whose move waits for others", async () => {
  const cluster = virtualCluster({ seed: 1, isolation: "serializable" });
  const [one, other, mover] = [cluster.client(), cluster.client(), cluster.client()];
  const { sleep } = cluster.time;
  const reasons: string[] = [];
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
    // It waits for the first transaction, and nobody goes on with the move before that has ended.
    mover.move("", 1).catch(() => undefined);
    await sleep(500);
    mover.die();
    // So the client knows that the range has been on its way for long.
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
