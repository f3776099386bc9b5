// Runs popular Redis client libraries against a node in this process.
import { Redis } from "ioredis";
import { createClient } from "redis";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { startTestServer, type TestServer } from "./test-server.ts";

let server: TestServer;
beforeAll(async () => {
  server = await startTestServer();
});
afterAll(() => server.close());

const ioredis = (options: object = {}): Redis => {
  const client = new Redis({ ...server.address, ...options });
  onTestFinished(() => client.disconnect());
  return client;
};

test.for([2, 3] as const)("the `redis` package works with RESP%i", async (RESP) => {
  const { host, port } = server.address;
  const client = createClient({ RESP, socket: { host, port }, name: "tester" });
  await client.connect();
  onTestFinished(() => client.destroy());
  await client.flushDb();

  // Conditional writes, expiry and counters.
  expect(
    await client.set("colour", "blue", { condition: "NX", expiration: { type: "EX", value: 60 } }),
  ).toBe("OK");
  expect(await client.set("colour", "green", { condition: "NX" })).toBeNull();
  expect(await client.ttl("colour")).toBeGreaterThan(0);
  expect(await client.mGet(["colour", "shape"])).toEqual(["blue", null]);
  expect(await Promise.all([client.incr("n"), client.incrBy("n", 41), client.get("n")])).toEqual([
    1,
    42,
    "42",
  ]);

  // Transactions.
  expect(await client.multi().incr("n").get("n").ping().exec()).toEqual([43, "43", "PONG"]);
  await client.watch("n");
  await client.set("n", "changed");
  await expect(client.multi().incr("n").exec()).rejects.toThrow(
    "One (or more) of the watched keys has been changed",
  );

  // A scan over several pages.
  await client.mSet(Array.from({ length: 25 }, (_, i) => [`user:${i}`, "x"] as [string, string]));
  const found: string[] = [];
  for await (const keys of client.scanIterator({ MATCH: "user:*", COUNT: 10 })) found.push(...keys);
  expect(new Set(found).size).toBe(25);

  // Server commands, and a command that is not supported.
  expect(await client.configGet("maxmemory")).toEqual({ maxmemory: "0" });
  expect(await client.clientGetName()).toBe("tester");
  const [get] = await client.commandInfo(["get"]);
  expect(get).toMatchObject({ name: "get", arity: 2, firstKeyIndex: 1 });
  await expect(client.lPush("list", "a")).rejects.toThrow(
    "ERR unknown command 'LPUSH', with args beginning with: 'list' 'a'",
  );
});

test("the `ioredis` package works with pipelines, binary values and transactions", async () => {
  const client = ioredis();

  // Bytes that are not UTF-8, and include the protocol's line ending. "é" adds two more.
  const bytes = Buffer.from([0, 0xff, 0x0d, 0x0a, 0xc3]);
  await client.set(bytes, bytes);
  expect(await client.getBuffer(bytes)).toEqual(bytes);
  expect(await client.strlen(bytes)).toBe(5);
  expect(await client.append(bytes, "é")).toBe(7);

  // ioredis reports each command of a pipeline as [error, result].
  const pipeline = client
    .pipeline()
    .set("a", "1")
    .get("a")
    .incr("a")
    .get("a")
    .incr("missing:not")
    .del("a", "missing:not");
  expect(await pipeline.exec()).toEqual([
    [null, "OK"],
    [null, "1"],
    [null, 2],
    [null, "2"],
    [null, 1],
    [null, 2],
  ]);

  // A command that fails does not stop the rest of a transaction.
  expect(await client.multi().set("a", "x").incr("a").get("a").exec()).toEqual([
    [null, "OK"],
    [expect.objectContaining({ message: "ERR value is not an integer or out of range" })],
    [null, "x"],
  ]);
});

test("another client's write to a watched key aborts a transaction, but its read does not", async () => {
  const [watcher, other] = [ioredis(), ioredis()];
  await watcher.set("balance", "10");
  await watcher.watch("balance", "log");
  await other.set("log", "seen");

  // exec() returns null for an aborted transaction.
  expect(await watcher.multi().decr("balance").exec()).toBeNull();
  await watcher.watch("balance");
  await other.get("balance");
  expect(await watcher.multi().decr("balance").exec()).toEqual([[null, 9]]);
});

test("a watched key that is created and deleted counts as changed", async () => {
  const [watcher, other] = [ioredis(), ioredis()];
  await Promise.all([watcher.watch("passing"), other.watch("passing")]);
  expect(await other.multi().set("passing", "1").del("passing").exec()).toHaveLength(2);
  expect(await watcher.multi().set("after", "1").exec()).toBeNull();

  // Deleting a missing key is not a change.
  await watcher.watch("passing");
  await other.del("passing");
  expect(await watcher.multi().ping().exec()).toEqual([[null, "PONG"]]);

  // Creating it is.
  await watcher.watch("passing");
  await other.set("passing", "2");
  expect(await watcher.multi().exec()).toBeNull();
});

test("concurrent increments from ten clients are all applied", async () => {
  const clients = Array.from({ length: 10 }, () => ioredis());
  await Promise.all(
    clients.map((client) => Promise.all(Array.from({ length: 50 }, () => client.incr("hits")))),
  );
  expect(await clients[0].get("hits")).toBe("500");
});

test("a key that expires is gone", async () => {
  const client = ioredis();
  await client.set("session", "7f3a", "PX", 1);
  while ((await client.exists("session")) === 1);
  expect(await client.get("session")).toBeNull();

  // -2 means that the key does not exist.
  expect(await client.pttl("session")).toBe(-2);
});
