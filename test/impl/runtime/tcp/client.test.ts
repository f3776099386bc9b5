// Tests the TCP client's retries, timeouts and failover. Echo nodes have only a transport: they
// record what arrives, and echo each request unless `mute` is set. Their cluster is "aviary" and
// their protocol "parrot". Nothing listens at `closedAddress`.
//
// A hello is the first frame of a connection, and says who is calling. A bound request may be
// retried only at the node that first received it.
import { createServer } from "node:net";
import { describe, expect, onTestFinished, test } from "vitest";
import { createFrameDecoder, encodeFrame, type Frame } from "../../../../impl/runtime/tcp/frame.ts";
import { encodePayload } from "../../../../impl/runtime/tcp/payload.ts";
import { RequestFailed } from "../../../../impl/runtime/tcp/request-failed.ts";
import { until } from "../../../support/until.ts";
import {
  closedAddress,
  connectClient,
  echoCommand,
  loopback,
  startEchoNode,
} from "./echo-nodes.ts";
import { startProxy } from "./faulty-proxy.ts";
import { helloFrame } from "./raw-connection.ts";

const expectFailure = async (request: Promise<unknown>): Promise<RequestFailed> => {
  const error = await request.then(
    () => undefined,
    (reason: unknown) => reason,
  );
  expect(error).toBeInstanceOf(RequestFailed);
  return error as RequestFailed;
};

/**
 * A server that drops the first connection on a request, and sends the second its hello and the
 * reply in one packet.
 */
const startFakeNode = async () => {
  const hello = helloFrame({ node: "ann" });
  const reply = encodeFrame("reply", encodePayload([1, { type: "Said", text: "hello again" }]));
  const connections: Frame[][] = [];
  const server = createServer((socket) => {
    const frames: Frame[] = [];
    const number = connections.push(frames);
    const decoder = createFrameDecoder(1 << 20);
    socket.on("error", () => undefined);
    socket.on("data", (chunk) => {
      decoder.push(chunk);
      for (let frame = decoder.next(); frame; frame = decoder.next()) {
        frames.push(frame);
        if (frame.type === "hello")
          socket.write(number === 1 ? hello : Buffer.concat([hello, reply]));
        else if (number === 1) socket.destroy();
      }
    });
  });
  await new Promise<void>((resolve) => server.listen(loopback(), resolve));
  onTestFinished(() => void server.close());
  return { address: loopback((server.address() as { port: number }).port), connections };
};

test("concurrent requests each get their own result", async () => {
  const ann = await startEchoNode("ann");
  const client = connectClient([ann.transport.address]);
  const texts = Array.from({ length: 500 }, (_, i) => `number ${i}`);
  const answers = await Promise.all(texts.map((text) => client.request(echoCommand(text))));
  expect(answers.map(({ text }) => text)).toEqual(texts);
  expect(ann.requests.map(({ seq }) => seq)).toEqual(texts.map((_, i) => i + 1));
  expect(new Set(ann.requests.map(({ session }) => session))).toEqual(new Set([client.session]));
});

describe("when a connection is lost", () => {
  test("an unanswered request is retried with the same session and sequence number", async () => {
    const ann = await startEchoNode("ann");
    const proxy = await startProxy(ann.transport.address);
    const client = connectClient([proxy.address]);
    ann.mute = true;
    const answer = client.request(echoCommand("hello"));
    await until("the request arrives", () => ann.requests.length === 1);
    ann.mute = false;
    proxy.cut();
    expect(await answer).toEqual({ type: "Said", text: "hello" });
    expect(ann.requests).toEqual(
      [1, 1].map((seq) => ({ session: client.session, seq, text: "hello" })),
    );
  });

  test("a request with `once` is not retried, and its outcome is unknown", async () => {
    const ann = await startEchoNode("ann");
    const proxy = await startProxy(ann.transport.address);
    const client = connectClient([proxy.address]);
    ann.mute = true;
    const answer = client.request(echoCommand("hello"), { once: true });
    await until("the request arrives", () => ann.requests.length === 1);
    ann.mute = false;
    proxy.cut();
    expect(await expectFailure(answer)).toMatchObject({
      outcome: "unknown",
      message: expect.stringContaining("the connection was lost before the answer"),
    });
    expect(await client.request(echoCommand("hello again"), { once: true })).toEqual({
      type: "Said",
      text: "hello again",
    });
    expect(ann.requests.map(({ text }) => text)).toEqual(["hello", "hello again"]);
  });

  describe("a request that is bound to its node", () => {
    const bound = { isBound: () => true };

    test("waits for that node to return, even though another is available", async () => {
      const [ann, bob] = [await startEchoNode("ann"), await startEchoNode("bob")];
      const client = connectClient([ann.transport.address, bob.transport.address], bound);
      ann.mute = true;
      const answer = client.request(echoCommand("hello"));
      await until("the request arrives", () => ann.requests.length === 1);
      await ann.transport.close();
      await new Promise((resolve) => setTimeout(resolve, 200));
      const restarted = await startEchoNode("ann", { listen: ann.transport.address });
      expect(await answer).toEqual({ type: "Said", text: "hello" });
      expect([restarted.requests.map(({ seq }) => seq), bob.requests]).toEqual([[1], []]);
    });

    test("has an unknown outcome if the node stays down, while new requests go to other nodes", async () => {
      const [ann, bob] = [await startEchoNode("ann"), await startEchoNode("bob")];
      const client = connectClient([ann.transport.address, bob.transport.address], bound);
      ann.mute = true;
      const answer = expectFailure(client.request(echoCommand("hello"), { timeoutMs: 300 }));
      await until("the request arrives", () => ann.requests.length === 1);
      await ann.transport.close();
      const { seq, outcome } = await answer;
      expect(outcome).toBe("unknown");
      expect(await client.request(echoCommand("new"))).toEqual({ type: "Said", text: "new" });
      // A retry with the same sequence number is still bound to ann.
      const restarted = await startEchoNode("ann", { listen: ann.transport.address });
      expect(await client.request(echoCommand("hello"), { seq })).toEqual({
        type: "Said",
        text: "hello",
      });
      expect([
        restarted.requests.map(({ text }) => text),
        bob.requests.map(({ text }) => text),
      ]).toEqual([["hello"], ["new"]]);
    });

    test("has an unknown outcome if that node has lost its disk", async () => {
      const ann = await startEchoNode("ann");
      const client = connectClient([ann.transport.address], bound);
      ann.mute = true;
      const answer = expectFailure(client.request(echoCommand("hello")));
      await until("the request arrives", () => ann.requests.length === 1);
      await ann.transport.close();
      await startEchoNode("ann", { listen: ann.transport.address, incarnation: "another disk" });
      expect(await answer).toMatchObject({
        outcome: "unknown",
        message:
          "ann has lost its state since it received the request: whether it was done is unknown",
      });
    });
  });

  test("a reply in the same packet as the hello is accepted", async () => {
    const { address, connections } = await startFakeNode();
    const client = connectClient([address]);
    const answer = client.request(echoCommand("hello"));
    await until("the request arrives", () =>
      connections[0]?.some(({ type }) => type === "request"),
    );
    expect(await answer).toEqual({ type: "Said", text: "hello again" });
    expect(connections).toHaveLength(2);
  });

  test("the next address is tried", async () => {
    const [ann, bob] = [await startEchoNode("ann"), await startEchoNode("bob")];
    const client = connectClient([closedAddress, ann.transport.address, bob.transport.address]);
    await client.request(echoCommand("one"));
    await ann.transport.close();
    await client.request(echoCommand("two"));
    expect([ann.requests.length, bob.requests.length]).toEqual([1, 1]);
  });

  test("the client switches from a silent node to one that responds", async () => {
    const [ann, bob] = [await startEchoNode("ann"), await startEchoNode("bob")];
    const proxy = await startProxy(ann.transport.address);
    const client = connectClient([proxy.address, bob.transport.address]);
    await client.request(echoCommand("one"));
    proxy.freeze();
    expect(await client.request(echoCommand("two"))).toEqual({ type: "Said", text: "two" });
    expect(bob.requests.map(({ seq }) => seq)).toEqual([2]);
  });
});

describe("request timeouts", () => {
  test("a sent request has an unknown outcome, and can be retried under its sequence number", async () => {
    const ann = await startEchoNode("ann");
    ann.mute = true;
    const client = connectClient([ann.transport.address]);
    const answer = client.request(echoCommand("hello"), { timeoutMs: 300 });
    const error = await expectFailure(answer);
    expect(error).toMatchObject({
      outcome: "unknown",
      seq: 1,
      message: "no answer within 300 ms: whether it was done is unknown",
    });
    ann.mute = false;
    expect(await client.request(echoCommand("hello"), { seq: error.seq })).toEqual({
      type: "Said",
      text: "hello",
    });
    expect(ann.requests.map(({ seq }) => seq)).toEqual([1, 1]);
    await client.request(echoCommand("next"));
    expect(ann.requests.at(-1)?.seq).toBe(2);
  });

  test("the outcome stays unknown if the retry reaches no node", async () => {
    const ann = await startEchoNode("ann");
    ann.mute = true;
    const client = connectClient([ann.transport.address]);
    const { seq } = await expectFailure(client.request(echoCommand("hello"), { timeoutMs: 100 }));
    await ann.transport.close();
    expect(
      await expectFailure(client.request(echoCommand("hello"), { seq, timeoutMs: 100 })),
    ).toMatchObject({
      outcome: "unknown",
      seq,
    });
    await client.close();
    expect(await expectFailure(client.request(echoCommand("hello"), { seq }))).toMatchObject({
      outcome: "unknown",
      seq,
    });
  });

  test.each([2 ** 31, Number.POSITIVE_INFINITY])(
    "a timeout of %d ms does not overflow",
    async (timeoutMs) => {
      const ann = await startEchoNode("ann");
      expect(
        await connectClient([ann.transport.address]).request(echoCommand("hello"), { timeoutMs }),
      ).toEqual({
        type: "Said",
        text: "hello",
      });
    },
  );

  test("a request that reached no node is reported as not sent", async () => {
    const error = await expectFailure(
      connectClient([closedAddress]).request(echoCommand("hello"), { timeoutMs: 100 }),
    );
    expect(error).toMatchObject({
      outcome: "not-sent",
      message:
        "no answer within 100 ms (127.0.0.1:9: ECONNREFUSED): it was not sent, so it was not done",
    });
  });
});

describe("a client that nodes refuse", () => {
  test("fails at once if all of them refuse it", async () => {
    const [ann, bob] = [await startEchoNode("ann"), await startEchoNode("bob")];
    const client = connectClient([ann.transport.address, bob.transport.address], {
      cluster: "zoo",
    });
    const error = await expectFailure(client.request(echoCommand("hello"), { timeoutMs: 60_000 }));
    expect(error.outcome).toBe("not-sent");
    expect(error.message).toMatch(
      /^every node refused this client \(127.0.0.1:\d+: refused: cluster "zoo" does not match cluster "aviary"; check the address and the cluster name\)/,
    );
  });

  test("reports why a node turns it away, although the other addresses are down", async () => {
    const ann = await startEchoNode("ann");
    ann.transport.turnAway({ code: "late", why: "ann has no leader" });
    const down = await startEchoNode("bob");
    const addresses = [ann.transport.address, down.transport.address];
    await down.transport.close();
    const client = connectClient(addresses);
    await until("ann refuses it twice", () => {
      return ann.events.filter(({ kind }) => kind === "closed").length >= 2;
    });
    // The client tries the addresses in turn, so these requests end at both of them.
    for (let i = 0; i < 20; i++) {
      const error = await expectFailure(client.request(echoCommand("hello"), { timeoutMs: 10 }));
      expect(error.message).toContain("ann has no leader");
    }
  });

  test("forgets a refusal once that node accepts it", async () => {
    const strict = await startEchoNode("ann", { cluster: "zoo" });
    const bob = await startEchoNode("bob");
    const [first, second] = [strict.transport.address, bob.transport.address];
    await bob.transport.close();
    const client = connectClient([first, second]);
    await until("ann refuses it", () => strict.events.some(({ kind }) => kind === "closed"));
    await strict.transport.close();
    const ann = await startEchoNode("ann", { listen: first });
    await client.request(echoCommand("one"));
    const other = await startEchoNode("bob", { listen: second, cluster: "zoo" });
    await ann.transport.close();
    const answer = client.request(echoCommand("two"));
    await until("bob refuses it", () => other.events.some(({ kind }) => kind === "closed"));
    await startEchoNode("ann", { listen: first });
    expect(await answer).toEqual({ type: "Said", text: "two" });
  });

  test("uses another node if only some refuse it", async () => {
    const [ann, bob] = [await startEchoNode("ann", { cluster: "zoo" }), await startEchoNode("bob")];
    const client = connectClient([ann.transport.address, bob.transport.address]);
    expect(await client.request(echoCommand("hello"))).toEqual({ type: "Said", text: "hello" });
  });
});

test("an invalid result fails the request with an unknown outcome", async () => {
  const ann = await startEchoNode("ann");
  const client = connectClient([ann.transport.address], {
    isResult: (value): value is never => value === undefined,
  });
  expect(await expectFailure(client.request(echoCommand("hello")))).toMatchObject({
    outcome: "unknown",
    message: "the answer is not a valid result of parrot: whether it was done is unknown",
  });
});

describe("the client rejects", () => {
  test.each([
    ["too long", "x".repeat(2 ** 20), "the limit is 1048576"],
    ["not Unicode", "\ud800", "not valid Unicode"],
  ])("a command that is %s", async (_, text, reason) => {
    const ann = await startEchoNode("ann");
    const client = connectClient([ann.transport.address]);
    expect(await expectFailure(client.request(echoCommand(text)))).toMatchObject({
      name: "RequestFailed",
      outcome: "not-sent",
      refusal: expect.stringContaining(reason),
    });
  });

  test("a sequence number that is already pending", async () => {
    const client = connectClient([closedAddress]);
    const first = expectFailure(client.request(echoCommand("hello")));
    await expect(client.request(echoCommand("hello"), { seq: 1 })).rejects.toThrow(
      "request 1 of this session is already pending",
    );
    await client.close();
    expect((await first).message).toMatch(/^the client was closed/);
  });

  test("an empty list of addresses", () => {
    expect(() => connectClient([])).toThrow("a client needs the address of at least one node");
  });
});

test("closing a client disconnects it, and fails pending and later requests", async () => {
  const ann = await startEchoNode("ann");
  ann.mute = true;
  const client = connectClient([ann.transport.address]);
  const answer = expectFailure(client.request(echoCommand("hello")));
  await until("the request arrives", () => ann.requests.length === 1);
  await client.close();
  expect(await answer).toMatchObject({ outcome: "unknown" });
  await until("ann notices", () =>
    ann.events.some((event) => event.kind === "closed" && event.from === client.session),
  );
  await expect(client.request(echoCommand("late"))).rejects.toThrow("the client was closed");
});
