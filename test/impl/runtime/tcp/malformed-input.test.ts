// Bad input must close only its own connection. In each test, a well-behaved client and peer use
// the same node at the same time.
//
// A hello is the first frame of a connection, and says who is calling. The nodes run the echo
// protocol "parrot", whose guard validates each payload. Limits named `…Beats` count heartbeats of
// 25 ms.
import { randomBytes, randomInt } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, onTestFinished, test } from "vitest";
import { encodeFrame } from "../../../../impl/runtime/tcp/frame.ts";
import { encodePayload } from "../../../../impl/runtime/tcp/payload.ts";
import { until } from "../../../support/until.ts";
import {
  closedAddress,
  connectClient,
  type EchoNode,
  echoCommand,
  startEchoPair,
  textMessage,
} from "./echo-nodes.ts";
import { clientHello, connectRaw, helloFrame, type RawConnection } from "./raw-connection.ts";

interface Traffic {
  readonly ann: EchoNode;
  /** Stops the traffic, and checks that it kept flowing on its original connections. */
  expectUndisturbed(): Promise<void>;
}

/** Starts node ann, with a peer and a client that send to it continuously. */
const startTraffic = async (limits = {}): Promise<Traffic> => {
  const { ann, bob } = await startEchoPair({
    limits,
    peers: { ann: closedAddress, bob: closedAddress, col: closedAddress },
  });
  const client = connectClient([ann.transport.address]);
  await client.request(echoCommand("first"));
  await until("bob is connected", () => bob.transport.connected().length === 1);
  const before = ann.events.length;
  let [answered, sent, isDone] = [0, 0, false];
  const loop = (async () => {
    while (!isDone) {
      bob.transport.send("ann", textMessage(String(sent++)));
      expect(await client.request(echoCommand(String(answered)))).toEqual({
        type: "Said",
        text: String(answered++),
      });
    }
  })();
  onTestFinished(() => {
    isDone = true;
  });
  return {
    ann,
    expectUndisturbed: async () => {
      const [sentBefore, last] = [sent, answered];
      await until("ten more answers", () => answered >= last + 10);
      isDone = true;
      await loop;
      await until(
        "all messages have come",
        () => ann.messages.filter(({ from }) => from === "bob").length === sent,
      );
      expect(sentBefore).toBeGreaterThan(0);
      const healthy = [client.session, "bob"];
      expect(
        ann.events
          .slice(before)
          .filter((event) => event.kind === "closed" && healthy.includes(event.from ?? "")),
      ).toEqual([]);
    },
  };
};

const message = (value: unknown) => encodeFrame("message", encodePayload(value));
const request = (value: unknown) => encodeFrame("request", encodePayload(value));
const flipLastBit = (frame: Buffer) => {
  frame[frame.length - 1] ^= 1;
  return frame;
};

const bytes = {
  checksum: flipLastBit(message(textMessage("psst"))),
  guard: message({ type: "Heard", text: 7 }),
  otherType: message({ type: "Shot" }),
  notPlain: encodeFrame("message", Buffer.of(0xc1)),
  huge: Buffer.of(0xff, 0xff, 0xff, 0xff),
  bomb: encodeFrame("message", Buffer.from("dd01000000".repeat(400), "hex")),
};

describe("after a hello", () => {
  const asNode = [
    ["a wrong checksum", bytes.checksum, "checksum"],
    [
      "a message that the guard refuses",
      bytes.guard,
      'not a valid message of parrot: {"type":"Heard","text":7}',
    ],
    ["a message of no known type", bytes.otherType, "not a valid message of parrot"],
    ["a value that is not JSON", bytes.notPlain, "JSON cannot say"],
    ["a declared length of 4 GiB", bytes.huge, "here the most is 16777216"],
    ["lists that declare gigabytes", bytes.bomb, "ends before its value"],
    ["a request", request([1, echoCommand("psst")]), "a request from a node"],
    ["another hello", helloFrame(), "a hello from a node"],
    ["a reply", encodeFrame("reply", encodePayload([1, 1])), "a reply from a node"],
  ] as const;
  const asClient = [
    [
      "a command that the guard refuses",
      request([1, { type: "Shout" }]),
      "not a valid command of parrot",
    ],
    [
      "a request without a number",
      request(echoCommand("psst")),
      "a pair of a number and a payload",
    ],
    [
      "a fractional sequence number",
      request([0.5, echoCommand("psst")]),
      "a pair of a number and a payload",
    ],
    ["a message", message(textMessage("psst")), "a message from a client"],
    [
      "a megabyte and one byte",
      encodeFrame("request", new Uint8Array(2 ** 20 + 1)),
      "here the most is 1048576",
    ],
    [
      "a value nested 17 deep",
      encodeFrame("request", Buffer.concat([Buffer.alloc(17, 0x91), Buffer.of(1)])),
      "nests deeper than 16",
    ],
  ] as const;
  const col = helloFrame({ node: "col", incarnation: "disk of col" });
  const cases = [
    ...asNode.map(([name, sent, reason]) => [name, "a node", col, sent, reason] as const),
    ...asClient.map(
      ([name, sent, reason]) => [name, "a client", clientHello("mallory"), sent, reason] as const,
    ),
  ];

  test.each(cases)("%s from %s closes only that connection", async (_, __, hello, sent, reason) => {
    const { ann, expectUndisturbed } = await startTraffic();
    const connection = connectRaw(ann.transport.address);
    connection.send(hello);
    await connection.waitForHello();
    connection.send(sent);
    expect(await connection.refusal()).toEqual({
      code: "malformed",
      why: expect.stringContaining(reason),
    });
    await expectUndisturbed();
    expect(ann.messages.filter(({ from }) => from === "col")).toEqual([]);
  });

  test("frames before a malformed one are delivered, and those after it are not", async () => {
    const { ann, expectUndisturbed } = await startTraffic();
    const connection = connectRaw(ann.transport.address);
    connection.send(col);
    await connection.waitForHello();
    connection.send(
      Buffer.concat([message(textMessage("before")), bytes.guard, message(textMessage("after"))]),
    );
    expect((await connection.refusal())?.code).toBe("malformed");
    await expectUndisturbed();
    expect(ann.messages.filter(({ from }) => from === "col")).toEqual([
      { from: "col", text: "before" },
    ]);
  });

  test("a frame that trickles in too slowly times out", async () => {
    const { ann, expectUndisturbed } = await startTraffic({ frameBeats: 4 });
    const connection = connectRaw(ann.transport.address);
    connection.send(col);
    await connection.waitForHello();
    const long = message(textMessage("x".repeat(10_000)));
    for (let at = 0; !connection.closed && at < long.length - 1; at++) {
      connection.send(long.subarray(at, at + 1));
      await sleep(2);
    }
    expect(await connection.refusal()).toEqual({
      code: "late",
      why: "a frame took longer than 100 ms",
    });
    await expectUndisturbed();
  });

  test("a large frame may take longer than the timeout while it makes progress", async () => {
    const { ann, expectUndisturbed } = await startTraffic({ frameBeats: 8 });
    const connection = connectRaw(ann.transport.address);
    connection.send(col);
    await connection.waitForHello();
    const long = message(textMessage("x".repeat(2 ** 21)));
    for (let at = 0; at < long.length; at += 2 ** 15) {
      connection.send(long.subarray(at, at + 2 ** 15));
      await sleep(8);
    }
    await until("it has arrived", () => ann.messages.some(({ from }) => from === "col"));
    await expectUndisturbed();
  });

  test("a connection that ends in the middle of a frame is reported", async () => {
    const { ann, expectUndisturbed } = await startTraffic();
    const connection = connectRaw(ann.transport.address);
    connection.send(col);
    await connection.waitForHello();
    connection.send(message(textMessage("psst")).subarray(0, -1));
    connection.socket.end();
    await until("it is closed", () =>
      ann.events.some((event) => event.kind === "closed" && event.from === "col"),
    );
    const closed = ann.events.find((event) => event.kind === "closed" && event.from === "col");
    expect(closed).toMatchObject({ why: "closed by the other side in the middle of a frame" });
    await expectUndisturbed();
  });

  test("a client that never reads its replies is disconnected", async () => {
    const { ann, expectUndisturbed } = await startTraffic({
      replyBytes: 1 << 20,
      silentBeats: 1000,
    });
    const connection = connectRaw(ann.transport.address);
    connection.send(clientHello("stalled"));
    await connection.waitForHello();
    connection.socket.pause();
    const closed = () =>
      ann.events.find((event) => event.kind === "closed" && event.from === "stalled");
    const long = request([1, echoCommand("x".repeat(100_000))]);
    while (!closed() && !connection.socket.destroyed) {
      connection.send(long);
      await sleep(1);
    }
    await until("it is closed", closed);
    expect(closed()).toMatchObject({ why: "the client is not reading its replies" });
    await expectUndisturbed();
  });
});

describe("before a hello", () => {
  test("random bytes are refused", async () => {
    const { ann, expectUndisturbed } = await startTraffic();
    for (let round = 0; round < 50; round++) {
      const connection = connectRaw(ann.transport.address);
      const noise = randomBytes(1 + randomInt(200));
      noise[0] |= 1;
      connection.send(noise);
      // Fewer than four bytes are not yet a frame length, so the hello times out instead.
      expect((await connection.refusal())?.code).toMatch(/^(malformed|late)$/);
    }
    await expectUndisturbed();
  });

  test("a hello that trickles in too slowly times out", async () => {
    const { ann, expectUndisturbed } = await startTraffic();
    const connection = connectRaw(ann.transport.address);
    for (const byte of helloFrame({ node: "col" }).subarray(0, -1)) {
      if (connection.closed) break;
      connection.send(Buffer.of(byte));
      await sleep(5);
    }
    expect((await connection.refusal())?.code).toBe("late");
    await expectUndisturbed();
  });

  test("the oldest connections are closed when too many are pending, so a new client can connect", async () => {
    const { ann, expectUndisturbed } = await startTraffic({ strangers: 5, helloBeats: 1000 });
    const idleConnections: RawConnection[] = [];
    for (let i = 0; i < 12; i++) {
      const connection = connectRaw(ann.transport.address);
      await until("it is connected", () => connection.socket.readyState === "open");
      idleConnections.push(connection);
    }
    expect(await idleConnections[0].refusal()).toEqual({
      code: "busy",
      why: "too many connections without a hello",
    });
    await until(
      "seven are gone",
      () => idleConnections.filter(({ closed }) => closed).length === 7,
    );
    expect(idleConnections.slice(7).some(({ closed }) => closed)).toBe(false);
    const validClient = connectClient([ann.transport.address]);
    expect(await validClient.request(echoCommand("good day"))).toEqual({
      type: "Said",
      text: "good day",
    });
    await expectUndisturbed();
  });

  test("a client beyond the limit is refused as busy", async () => {
    const { ann, expectUndisturbed } = await startTraffic({ clients: 2 });
    const second = connectClient([ann.transport.address]);
    await second.request(echoCommand("good day"));
    const third = connectRaw(ann.transport.address);
    third.send(clientHello("third"));
    expect(await third.refusal()).toEqual({
      code: "busy",
      why: "2 clients are already connected, which is the limit",
    });
    await expectUndisturbed();
  });

  test("a hundred connection resets do not disturb other connections", async () => {
    const { ann, expectUndisturbed } = await startTraffic();
    for (let i = 0; i < 100; i++) {
      const { socket } = connectRaw(ann.transport.address);
      socket.on("connect", () => void socket.resetAndDestroy());
    }
    await expectUndisturbed();
  });
});
