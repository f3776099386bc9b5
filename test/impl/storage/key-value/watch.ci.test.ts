// A watch streams the key-value store's changes, starting at the version `from`. Each write raises
// the version by 1. `createCluster` runs real nodes in this process, and `testedLogs` names
// replication protocols such as Raft.
import { expect, expectTypeOf, onTestFinished, test } from "vitest";
import { raft } from "../../../../impl/consensus/raft/raft.ts";
import { connect } from "../../../../impl/kit/client.ts";
import {
  type Change,
  MAX_RETAINED_CHANGES,
} from "../../../../impl/storage/key-value/change-history.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import type { Store } from "../../../../impl/storage/key-value/store.ts";
import { openWatch, WatchCompacted } from "../../../../impl/storage/key-value/watch.ts";
import { createCluster, testedLogs, type Untyped } from "../../kit/machine/clusters.ts";

const take = async (changes: AsyncIterator<Change>, count: number): Promise<Change[]> => {
  const taken: Change[] = [];
  while (taken.length < count) taken.push((await changes.next()).value);
  return taken;
};

test.for(testedLogs)("%s reports every kind of change under a prefix, in order", async (log) => {
  const { nodes, runAll } = await createCluster(log);
  await runAll(keyValue);
  const { a, b } = nodes;
  await a.put({ key: "user/old", value: "0" });
  const changes = b.watch({ prefix: "user/", from: 2 });
  await a.put({ key: "user/ann", value: "1" });
  await a.put({ key: "other", value: "2" });
  await a.delete({ key: "user/ann" });
  const { expires } = await a.put({ key: "user/bob", value: "3", ttl: 20 });
  expect(await take(changes, 4)).toEqual([
    { type: "put", version: 2, key: "user/ann", value: "1" },
    { type: "delete", version: 4, key: "user/ann" },
    { type: "put", version: 5, key: "user/bob", value: "3", expires },
    { type: "expire", version: 5, key: "user/bob" },
  ]);
  await a.run({ calls: [["FLUSHALL"]] });
  expect(await take(changes, 1)).toEqual([{ type: "flush", version: 6 }]);
});

test("a watch of a client misses nothing when the leader stops, and ends on a signal", async () => {
  const { nodes, runAll, peers, statusOf } = await createCluster("raft");
  await runAll(keyValue);
  const client = connect(raft(keyValue), { at: Object.values(peers) as never });
  onTestFinished(client.close);
  const controller = new AbortController();
  const changes = client.watch({ from: 1, signal: controller.signal });
  expectTypeOf(changes).toEqualTypeOf<AsyncIterableIterator<Change>>();
  const taken = take(changes, 20);
  for (let i = 1; i <= 20; i++) {
    await client.put({ key: "k", value: String(i) });
    if (i === 10) await nodes[(await statusOf("a")).also.leader].close();
  }
  expect((await taken).map(({ version }) => version)).toEqual(
    Array.from({ length: 20 }, (_, i) => i + 1),
  );
  const last = changes.next();
  controller.abort();
  expect(await last).toMatchObject({ done: true });
});

const watchStore = (store: Store, from: number) =>
  openWatch(async (command) => keyValue.apply.watch(store, command as Untyped), { from });

test("a watch that needs changes beyond the history fails, and one within it is paged", async () => {
  const store = keyValue.initial();
  const total = 2 * MAX_RETAINED_CHANGES.value + 10;
  for (let i = 0; i < total; i++) keyValue.apply.put(store, { type: "put", key: "k", value: "" });
  const oldest = total - MAX_RETAINED_CHANGES.value + 1;
  const error = await watchStore(store, oldest - 1)
    .next()
    .catch((cause: unknown) => cause);
  expect(error).toBeInstanceOf(WatchCompacted);
  expect(error).toMatchObject({ oldest });
  const changes = await take(watchStore(store, oldest), 10_005);
  expect(changes.findIndex(({ version }, i) => version !== oldest + i)).toBe(-1);
});

test("a watch on a store loaded from a snapshot fails instead of missing an expiry", async () => {
  const store = keyValue.initial();
  keyValue.apply.put(store, { type: "put", key: "k", value: "", ttl: 1, now: 1 });
  // This failed cas only advances the time, which expires the key without a new version.
  keyValue.apply.cas(store, { type: "cas", key: "k", expected: "no", value: null, now: 5 });
  expect(await take(watchStore(store, 2), 1)).toEqual([{ type: "expire", version: 1, key: "k" }]);
  await expect(watchStore(JSON.parse(JSON.stringify(store)), 2).next()).rejects.toThrow(
    WatchCompacted,
  );
});

const putAll = (store: Store, ...keys: string[]): Store => {
  for (const key of keys) keyValue.apply.put(store, { type: "put", key, value: "" });
  return store;
};

const reload = (store: Store): Store => JSON.parse(JSON.stringify(store));

test("a watch cannot continue on a store that 0.12.0 restored from an earlier or a sibling state", async () => {
  const original = putAll(keyValue.initial(), "backed-up");
  const restored = ["0123456789abcdef", "fedcba9876543210"].map((origin) => {
    const store = reload(original);
    keyValue.afterRestore?.(store, origin);
    return putAll(store, "a", "b", "c");
  });
  putAll(original, "undone");
  for (const [before, after] of [[original, restored[0]], restored, restored.toReversed()])
    await expect(watchStore(after, before.version + 1).next()).rejects.toThrow(WatchCompacted);
  expect(await take(watchStore(restored[0], restored[0].version), 1)).toMatchObject([{ key: "c" }]);
});

test("a watch from after the backup fails on a restored store, also before its first write", async () => {
  const original = putAll(keyValue.initial(), "backed-up");
  const restored = reload(original);
  keyValue.afterRestore?.(restored, "0123456789abcdef01");
  const from = putAll(original, "undone").version + 1;
  await expect(watchStore(restored, from).next()).rejects.toThrow(WatchCompacted);
  putAll(restored, "a", "b");
  await expect(watchStore(restored, from).next()).rejects.toThrow(WatchCompacted);
});

test("a watch uses the history of the node that it calls if the leader lacks it", async () => {
  const follower = putAll(keyValue.initial(), "a", "b");
  const leader = putAll(reload(follower), "c");
  const changes = openWatch(
    async (command: Untyped) => keyValue.apply.watch(command.stale ? follower : leader, command),
    { from: 1 },
  );
  expect(await take(changes, 3)).toMatchObject([{ key: "a" }, { key: "b" }, { key: "c" }]);
});

test("watch and list report the key __proto__ under its own name, in order", async () => {
  const store = putAll(keyValue.initial(), "__proto__", "__a", "__z");
  const list = (prefix: string, after: string, most: number) =>
    (keyValue.apply.list(store, { type: "list", prefix, after, most }) as Untyped).keys;
  expect(list("__", "", 2)).toEqual(["__a", "__proto__"]);
  expect(list("", "__proto__", 9)).toEqual(["__z"]);
  expect(await take(watchStore(store, 1), 1)).toMatchObject([{ key: "__proto__" }]);
});
