// Which writes wake a watcher, and how keys expire while nobody writes, in virtual time.
import { expect, onTestFinished, test, vi } from "vitest";
import {
  ChangeHistory,
  MAX_RETAINED_CHANGES,
} from "../../../../impl/storage/key-value/change-history.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { getKeys } from "../../../../impl/storage/key-value/store.ts";
import { type LogName, logs, type Untyped } from "../../kit/machine/logs.ts";
import { withCluster } from "./cluster.ts";
import { sleep } from "./virtual-clock.ts";

/** Starts a watch, and returns its first change with the time at which it arrived. */
const watchOnce = (node: Untyped, prefix: string): Promise<{ value: Untyped; at: number }> => {
  const first = node.watch({ prefix })[Symbol.asyncIterator]().next();
  return first.then(
    ({ value }: Untyped) => ({ value, at: performance.now() }),
    (value: unknown) => ({ value, at: performance.now() }),
  );
};

test("a write wakes the watchers of its key at once, and does not even check the others", () =>
  withCluster("raft", async (cluster) => {
    await cluster.create(["a"], keyValue);
    const node = cluster.nodes.a;
    await node.put({ key: "other", value: "" });
    const prefixes = ["user/", "user/1", "user/12", "user/2", "users"];
    const watches = prefixes.map((prefix) => watchOnce(node, prefix));
    await sleep(50);
    const read = vi.spyOn(ChangeHistory.prototype, "read");
    onTestFinished(() => read.mockRestore());
    const before = (await node.status()).requests.taken;
    for (let i = 0; i < 20; i++) await node.put({ key: "other", value: `${i}` });
    expect((await node.status()).requests.taken - before).toBe(20);
    expect(read).not.toHaveBeenCalled();

    await node.put({ key: "user/12", value: "new" });
    const writtenAt = performance.now();
    await node.run({ calls: [["FLUSHALL"]] });
    const woken = await Promise.all(watches);
    expect(woken.map(({ value }) => value.type)).toEqual(["put", "put", "put", "flush", "flush"]);
    for (const { at } of woken) expect(at - writtenAt).toBeLessThan(20);
  }));

test("an idle watcher keeps its place while other keys overrun the history", () =>
  withCluster("raft", async (cluster) => {
    await cluster.create(["a"], keyValue);
    const node = cluster.nodes.a;
    await node.put({ key: "other", value: "" });
    const watch = watchOnce(node, "user/");
    await sleep(50);
    const calls = Array.from({ length: 1_000 }, () => ["SET", "other", ""]);
    for (let count = 0; count <= MAX_RETAINED_CHANGES.value; count += calls.length)
      await node.run({ calls });
    await node.put({ key: "user/1", value: "new" });
    expect((await watch).value).toMatchObject({ type: "put", key: "user/1" });
  }));

test.each(Object.keys(logs) as LogName[])("%s frees expired keys without a write", (log) =>
  withCluster(log, async (cluster) => {
    await cluster.create([..."abc"], keyValue);
    await cluster.nodes.a.put({ key: "brief", value: "x", ttl: 1_000 });
    await cluster.nodes.a.put({ key: "lasting", value: "x", ttl: 60_000 });
    await sleep(3_000);
    // A spare of primary-backup holds no keys.
    const sizes = [..."abc"].map((id) => getKeys(cluster.stateOf(id).machine).size).sort();
    expect(sizes).toEqual([log === "primaryBackup" ? 0 : 1, 1, 1]);
    const { now } = cluster.stateOf("a").machine;
    await sleep(3_000);
    expect(cluster.stateOf("a").machine.now).toBe(now);
  }),
);
