// A real client that is still connecting must not accept a scenario's command to send it later.
import { once } from "node:events";
import { createRequire } from "node:module";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { explore } from "../../../checker/async/index.ts";
import { until } from "../../support/until.ts";

const require = createRequire(import.meta.url);
const [Redis, redis, pg] = ["ioredis", "redis", "pg"].map((name) => require(name));
const ignore = () => {};

// The server never answers, so no client finishes its handshake.
const sockets: Socket[] = [];
const server = createServer((socket) => sockets.push(socket.on("error", ignore)));
await once(server.listen(0, "127.0.0.1"), "listening");
const address = { host: "127.0.0.1", port: (server.address() as AddressInfo).port };
afterAll(() => {
  for (const socket of sockets) socket.destroy();
  server.close();
});

const expectRefusal = async (name: string, send: () => Promise<unknown>) => {
  const result = await explore(() => void (async () => send())().catch(ignore), { replay: "1" });
  expect(result.message).toContain(`real I/O (a real client of ${name})`);
};

test("ioredis queues no command of a scenario", async () => {
  const client = new Redis({ ...address, retryStrategy: null }).on("error", ignore);
  onTestFinished(() => client.disconnect());
  await expectRefusal("ioredis", () => client.set("key", "value"));
  await expectRefusal("ioredis", () => client.multi().set("key", "value").exec());
  expect(client.offlineQueue.length).toBe(0);
  client.get("outside").catch(ignore);
  expect(client.offlineQueue.length).toBe(1);
});

test("redis queues no command of a scenario", async () => {
  const client = redis.createClient({ socket: { ...address, reconnectStrategy: false } });
  client.on("error", ignore).connect().catch(ignore);
  await once(client, "connect");
  onTestFinished(() => client.destroy());
  await expectRefusal("redis", () => client.set("key", "value"));
  await expectRefusal("redis", () => client.multi().set("key", "value").exec());
  await expectRefusal("redis", () => client.multi().set("key", "value").execAsPipeline());
  await expectRefusal("redis", () => client.subscribe("channel", ignore));
});

test("a client and a full pool of pg queue no query of a scenario", async () => {
  const expectedSockets = sockets.length + 2;
  const [client, pool] = [new pg.Client(address), new pg.Pool({ ...address, max: 1 })];
  for (const each of [client, pool]) each.on("error", ignore).connect().catch(ignore);
  await until("the connections", () => sockets.length >= expectedSockets);
  for (const each of [client, pool]) await expectRefusal("pg", () => each.query("SELECT 1"));
  expect(pool.waitingCount).toBe(0);
});

test("an open connection of any other client is a printed assumption", async () => {
  const socket = connect(address).on("error", ignore);
  await once(socket, "connect");
  expect((await explore(ignore)).assumptions.join()).toContain("real connections");
});
