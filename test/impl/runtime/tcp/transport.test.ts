// Tests the TCP transport between nodes, with test nodes that record their messages and events.
// `moved` tells a node a peer's address. Limits named `…Beats` count heartbeats of 25 ms.
import { type AddressInfo, Server, type Socket } from "node:net";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { MultipartAssembler } from "../../../../impl/runtime/tcp/frame.ts";
import { LongMessageThrottle } from "../../../../impl/runtime/tcp/peer-link.ts";
import { until } from "../../../support/until.ts";
import {
  connectClient,
  echoCommand,
  fastLimits,
  loopback,
  startEchoNode,
  startEchoPair,
  textMessage,
} from "./echo-nodes.ts";
import { startProxy } from "./faulty-proxy.ts";
import { connectRaw } from "./raw-connection.ts";

const texts = (all: readonly { text: string }[]) => all.map(({ text }) => text);
const numbers = (count: number, from = 0) =>
  Array.from({ length: count }, (_, i) => String(from + i));

test("messages arrive in order in both directions, with their sender", async () => {
  const { ann, bob } = await startEchoPair();
  for (const text of numbers(1000)) {
    ann.transport.send("bob", textMessage(text));
    bob.transport.send("ann", textMessage(text));
  }
  await until("all have come", () => ann.messages.length === 1000 && bob.messages.length === 1000);
  expect(texts(ann.messages)).toEqual(numbers(1000));
  expect(texts(bob.messages)).toEqual(numbers(1000));
  expect(new Set(bob.messages.map(({ from }) => from))).toEqual(new Set(["ann"]));
});

test("a connection attempt that close() aborts is not reported as unreachable", async () => {
  const sockets: Socket[] = [];
  const silent = new Server((socket) => sockets.push(socket.resume()));
  await new Promise<void>((resolve) => silent.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void silent.close());
  const ann = await startEchoNode("ann", {
    peers: { bob: loopback((silent.address() as AddressInfo).port) },
    limits: {},
  });
  await until("ann has called", () => sockets.length > 0);
  await ann.transport.close();
  expect(ann.events.map(({ kind }) => kind)).not.toContain("unreachable");
});

test("a message of several megabytes arrives, and one above the limit is reported and skipped", async () => {
  const { ann, bob } = await startEchoPair({ limits: { frameBytes: 4 << 20 } });
  const long = "x".repeat(3 << 20);
  ann.transport.send("bob", textMessage(long));
  ann.transport.send("bob", textMessage("x".repeat(5 << 20)));
  ann.transport.send("bob", textMessage("after"));
  await until("the others have come", () => bob.messages.length === 2);
  expect(texts(bob.messages)).toEqual([long, "after"]);
  expect(ann.events.find(({ kind }) => kind === "unsendable")).toMatchObject({
    to: "bob",
    why: expect.stringContaining("4194304"),
  });
});

test("messages of several frames arrive whole and in order, up to their own limit", async () => {
  const { ann, bob } = await startEchoPair({ limits: { frameBytes: 100, messageBytes: 500 } });
  const sent = numbers(400).map((length) => numbers(200).join().slice(0, Number(length)));
  for (const text of ["x".repeat(500), ...sent]) ann.transport.send("bob", textMessage(text));
  await until("all have come", () => bob.messages.length === sent.length);
  expect(texts(bob.messages)).toEqual(sent);
  expect(ann.events.filter(({ kind }) => kind === "unsendable")).toMatchObject([
    { why: expect.stringContaining("limit is 500") },
  ]);
});

test("a long message briefly throttles only messages of its type to the same peer", () => {
  const now = vi.spyOn(performance, "now").mockReturnValue(0);
  onTestFinished(() => now.mockRestore());
  const long = new LongMessageThrottle();
  // A message of more than 2^24 bytes suppresses repeats for one second per 2^24 bytes.
  long.encoded("bob", "State", 2 ** 25);
  long.encoded("col", "State", 2 ** 24);
  now.mockReturnValue(1_999);
  expect([
    long.isUnderWay("bob", "State"),
    long.isUnderWay("bob", "Beat"),
    long.isUnderWay("col", "State"),
  ]).toEqual([true, false, false]);
  now.mockReturnValue(2_000);
  expect(long.isUnderWay("bob", "State")).toBe(false);
});

test("MultipartAssembler rejects parts beyond the message limit", () => {
  const parts = new MultipartAssembler(10);
  parts.add(Buffer.alloc(10));
  expect(() => parts.end(Buffer.alloc(1))).toThrow(
    "a message has 11 bytes or more; here the most is 10",
  );
});

test("send throws for an unknown peer", async () => {
  const ann = await startEchoNode("ann");
  expect(() => ann.transport.send("eve", textMessage("psst"))).toThrow(
    'unknown peer "eve"; the peers are bob',
  );
});

test("openTransport rejects an address in use", async () => {
  const ann = await startEchoNode("ann");
  await expect(startEchoNode("bob", { listen: ann.transport.address })).rejects.toThrow(
    "EADDRINUSE",
  );
});

describe("reconnection", () => {
  test("a restarted peer receives the queued messages", async () => {
    const { ann, bob } = await startEchoPair();
    ann.transport.send("bob", textMessage("before"));
    await until("the first", () => bob.messages.length === 1);
    await bob.transport.close();
    await until("ann notices", () => ann.transport.connected().length === 0);
    for (const text of numbers(10)) ann.transport.send("bob", textMessage(text));
    const restarted = await startEchoNode("bob", { listen: bob.transport.address });
    await until("the queued messages", () => restarted.messages.length === 10);
    expect(texts(restarted.messages)).toEqual(numbers(10));
  });

  test("a peer that dials in is redialed at once, whatever the backoff", async () => {
    const limits = { backoffMs: [600_000, 600_000] } as const;
    const { ann, bob } = await startEchoPair({ limits });
    await until("they are connected", () => ann.transport.connected().length === 1);
    await bob.transport.close();
    await until("ann notices", () => ann.transport.connected().length === 0);
    ann.transport.send("bob", textMessage("hello"));
    const restarted = await startEchoNode("bob", { listen: bob.transport.address, limits });
    restarted.transport.moved("ann", ann.transport.address);
    await until("the queued messages", () => restarted.messages.length === 1);
  });

  test("failed attempts are counted and reported with their reason", async () => {
    const ann = await startEchoNode("ann");
    await until("three attempts", () =>
      ann.events.some((event) => event.kind === "unreachable" && event.attempt === 3),
    );
    expect(ann.events.find(({ kind }) => kind === "unreachable")).toMatchObject({
      peer: "bob",
      why: "ECONNREFUSED",
      attempt: 1,
    });
  });

  test("a full queue drops and counts its oldest messages", async () => {
    const ann = await startEchoNode("ann", { limits: { queueFrames: 7 } });
    for (const text of numbers(100)) ann.transport.send("bob", textMessage(text));
    expect(ann.transport.dropped()).toEqual({ bob: 93 });
    expect(ann.events.filter(({ kind }) => kind === "dropping")).toHaveLength(1);
    const bob = await startEchoNode("bob");
    ann.transport.moved("bob", bob.transport.address);
    await until("the last seven", () => bob.messages.length === 7);
    expect(texts(bob.messages)).toEqual(numbers(7, 93));
  });

  test("a peer that stops reading has a bounded queue, and later receives the newest messages", async () => {
    const { ann, bob } = await startEchoPair({ limits: { queueFrames: 10, silentBeats: 1000 } });
    await until("they are connected", () => ann.transport.connected().length === 1);
    bob.transport.pause();
    const long = "x".repeat(100_000);
    let sent = 0;
    while (ann.transport.dropped().bob < 50) {
      ann.transport.send("bob", textMessage(`${sent++} ${long}`));
      if (sent % 10 === 0) await new Promise(setImmediate);
    }
    bob.transport.resume();
    await until("the last", () => bob.messages.at(-1)?.text.startsWith(`${sent - 1} `));
    expect(bob.messages).toHaveLength(sent - ann.transport.dropped().bob);
  });
});

describe("half-open connections", () => {
  test("both ends detect the silence, and reconnect", async () => {
    const [ann, bob] = [await startEchoNode("ann"), await startEchoNode("bob")];
    const proxy = await startProxy(bob.transport.address);
    ann.transport.moved("bob", proxy.address);
    ann.transport.send("bob", textMessage("before"));
    await until("the first", () => bob.messages.length === 1);
    proxy.freeze();
    await until("ann notices", () =>
      ann.events.some((event) => event.kind === "disconnected" && /silent/.test(event.why)),
    );
    await until("bob notices", () =>
      bob.events.some((event) => event.kind === "closed" && /silent/.test(event.why)),
    );
    proxy.thaw();
    ann.transport.send("bob", textMessage("after"));
    await until("the second", () => bob.messages.length === 2);
  });

  test("an idle connection stays open", async () => {
    const { ann, bob } = await startEchoPair({ limits: { silentBeats: 12 } });
    await until(
      "they are connected",
      () => ann.transport.connected().length + bob.transport.connected().length === 2,
    );
    const started = performance.now();
    await until(
      "forty beats have passed",
      () => performance.now() - started > 40 * fastLimits.beatMs,
    );
    expect(ann.events.filter(({ kind }) => kind === "disconnected")).toEqual([]);
    expect(ann.events.filter(({ kind }) => kind === "connected")).toHaveLength(1);
  });

  test("a node that pauses reading keeps its connections", async () => {
    const { ann, bob } = await startEchoPair({ limits: { silentBeats: 12 } });
    await until(
      "they are connected",
      () => ann.transport.connected().length + bob.transport.connected().length === 2,
    );
    ann.transport.pause();
    const started = performance.now();
    await until(
      "forty beats have passed",
      () => performance.now() - started > 40 * fastLimits.beatMs,
    );
    ann.transport.resume();
    for (const { events } of [ann, bob])
      expect(events.filter(({ kind }) => kind === "disconnected")).toEqual([]);
  });
});

test("closing ends every connection, and nothing listens afterwards", async () => {
  const { ann, bob } = await startEchoPair();
  const client = connectClient([ann.transport.address]);
  await client.request(echoCommand("hello"));
  const silent = connectRaw(ann.transport.address);
  await until("the stranger is connected", () => silent.socket.readyState === "open");
  await ann.transport.close();
  await until("all are gone", () => silent.closed && bob.transport.connected().length === 0);
  const late = connectRaw(loopback(ann.transport.address.port));
  expect(await late.refusal()).toBeUndefined();
  expect(late.received).toEqual([]);
});

test("the transport listens exclusively, so node:cluster workers do not share its port", async () => {
  const listen = vi.spyOn(Server.prototype, "listen");
  onTestFinished(() => listen.mockRestore());
  await startEchoNode("ann");
  expect(listen).toHaveBeenCalledWith(
    expect.objectContaining({ exclusive: true }),
    expect.anything(),
  );
});

test("a receiver is notified of dropped messages after the remaining ones arrive", async () => {
  const ann = await startEchoNode("ann", { limits: { queueFrames: 1 } });
  const bob = await startEchoNode("bob");
  for (const text of numbers(3)) ann.transport.send("bob", textMessage(text));
  ann.transport.moved("bob", bob.transport.address);
  await until("bob is told", () => bob.events.some(({ kind }) => kind === "missed"));
  expect(texts(bob.messages)).toEqual(["2"]);
});
