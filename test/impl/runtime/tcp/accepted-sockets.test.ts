// A connection that stalls or fails must not exhaust a node or block its shutdown. The tests use
// nodes that only echo requests. Limits named `…Beats` count heartbeats of 25 ms. `helloBeats`
// bounds the handshake, and `strangers` the connections that have not yet identified themselves.
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import type { Address } from "../../../../impl/runtime/tcp/address.ts";
import { requestStatus } from "../../../../impl/runtime/tcp/request-status.ts";
import { loadTlsCredentials } from "../../../../impl/runtime/tcp/tls.ts";
import { startTestServer } from "../../services/redis/test-server.ts";
import { createAuthority } from "./certificates.ts";
import { connectClient, startEchoNode } from "./echo-nodes.ts";

const open = async (address: Address, allowHalfOpen = false): Promise<Socket> => {
  const socket = connect({ ...address, allowHalfOpen }).on("error", () => undefined);
  onTestFinished(() => void socket.destroy());
  await once(socket.resume(), "connect");
  return socket;
};

const waitForClose = (socket: Socket): Promise<unknown> =>
  new Promise((resolve) => socket.on("close", resolve));
const settlesInTime = (promise: Promise<unknown>): Promise<boolean> =>
  Promise.race([promise.then(() => true), sleep(20_000, false)]);

const secureNode = async (limits: object) => {
  const security = loadTlsCredentials(createAuthority().issue("ann"));
  return { security, ...(await startEchoNode("ann", { security, limits, peers: {} })) };
};

test("a silent connection does not block the close of a TLS node", async () => {
  const { transport, security } = await secureNode({ helloBeats: 100_000 });
  await open(transport.address, true);
  // Connections are accepted in order, so the silent one has been accepted once this is answered.
  await connectClient([transport.address], { security }).request({ type: "Say", text: "hello" });
  expect(await settlesInTime(transport.close())).toBe(true);
});

test("a handshake that stalls or trickles is closed, and a finished one is not", async () => {
  const { transport, security, events } = await secureNode({ silentBeats: 100_000 });
  const talking = connectClient([transport.address], { security });
  await talking.request({ type: "Say", text: "before" });
  const [silent, slow] = await Promise.all([open(transport.address), open(transport.address)]);
  // The header of a handshake record of 16,000 bytes.
  slow.write(Buffer.from([0x16, 3, 1, 0x3e, 0x80]));
  const trickle = setInterval(() => slow.write("x"), 50);
  onTestFinished(() => clearInterval(trickle));
  expect(await settlesInTime(Promise.all([waitForClose(silent), waitForClose(slow)]))).toBe(true);
  const reasons = events.flatMap((event) => (event.kind === "closed" ? [event.why] : []));
  expect(reasons).toEqual(Array(2).fill("no TLS handshake within 1000 ms"));
  expect(await talking.request({ type: "Say", text: "after" })).toEqual({
    type: "Said",
    text: "after",
  });
});

test("the oldest handshake is closed when too many are pending", async () => {
  const { transport } = await secureNode({ helloBeats: 100_000, clients: 1, strangers: 1 });
  const oldest = waitForClose(await open(transport.address));
  const others = [await open(transport.address), await open(transport.address)];
  expect(await settlesInTime(oldest)).toBe(true);
  expect(others.map((socket) => socket.destroyed)).toEqual([false, false]);
});

test("a status that fails closes the connection, and not the process", async () => {
  const status = () => Promise.reject(new Error("no status"));
  const { transport, events } = await startEchoNode("ann", { peers: {}, status });
  await expect(requestStatus(transport.address, 20_000)).rejects.toThrow();
  expect(events).toContainEqual(
    expect.objectContaining({ why: "the status could not be sent: no status" }),
  );
});

test("a Redis client that was refused and stays connected does not block the close", async () => {
  const server = await startTestServer({ limits: { clients: 0 } });
  const refused = await open(server.address, true);
  refused.write("PING\r\n");
  await once(refused, "end");
  expect(await settlesInTime(server.close())).toBe(true);
});

test.each(["TCP", "TLS"])("a health check of a %s port is not reported", async (kind) => {
  const { transport, events } =
    kind === "TLS" ? await secureNode({}) : await startEchoNode("ann", { peers: {} });
  for (const leave of ["end", "resetAndDestroy"] as const) {
    const socket = await open(transport.address);
    await sleep(50);
    await waitForClose(socket[leave]());
  }
  const talker = await open(transport.address);
  const { localPort } = talker;
  await waitForClose(talker.end("GET / HTTP/1.1\r\n\r\n"));
  const listClosed = () => events.filter((event) => event.kind === "closed");
  await expect.poll(() => listClosed().length, { timeout: 20_000 }).toBeGreaterThan(0);
  expect(listClosed()).toMatchObject([{ remote: expect.stringContaining(`:${localPort}`) }]);
});
