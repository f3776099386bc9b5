// Tests the Redis port's parsing, limits and error replies.
import { once } from "node:events";
import { connect } from "node:net";
import { Redis } from "ioredis";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { CommandReader } from "../../../../impl/services/redis/command-reader.ts";
import { bytesToText } from "../../../../impl/storage/key-value/binary-text.ts";
import { until } from "../../../support/until.ts";
import { answers } from "./real-server.ts";
import { startTestServer, type TestServer } from "./test-server.ts";

let server: TestServer;
beforeAll(async () => {
  server = await startTestServer({ limits: { clients: 3, commandBytes: 1_000 } });
});
afterAll(() => server.close());

/** Sends bytes, and returns the response once it ends with `end` or the server disconnects. */
const exchange = async (bytes: string, end?: string): Promise<string> => {
  const socket = connect(server.address);
  onTestFinished(() => void socket.destroy());
  let received = "";
  let isOver = false;
  socket.on("data", (chunk) => {
    received += chunk.toString("latin1");
  });
  socket.on("close", () => {
    isOver = true;
  });
  socket.write(bytes, "latin1");
  await until("an answer", () => isOver || (end !== undefined && received.endsWith(end)));
  if (!isOver) {
    socket.end();
    await once(socket, "close");
  }
  return received;
};

const bulk = (...words: string[]) =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join("")}`;

test("CommandReader parses the same commands for any chunk size", () => {
  const sent = Buffer.from(
    `${bulk("SET", "a", "\xff\r\n")}\r\n*0\r\nget  "a \\x41\\n" 'it\\'s'\n${bulk("SET", "a", "x".repeat(99))}${bulk("GET", "")}`,
    "latin1",
  );
  const all = [
    {
      words: ["SET", "a", bytesToText(Buffer.from("\xff\r\n", "latin1"))],
      cost: expect.any(Number),
    },
    { words: ["get", "a A\n", "it's"], cost: expect.any(Number) },
    { refused: "ERR the command has 113 bytes; the limit is 60" },
    { words: ["GET", ""], cost: 13 },
  ];
  for (const size of [1, 2, 7, 1_000]) {
    const reader = new CommandReader(60);
    const found: unknown[] = [];
    for (let at = 0; at < sent.length; at += size)
      found.push(...reader.read(sent.subarray(at, at + size)));
    expect(found).toEqual(all);
  }
});

test("a client that half-closes its connection still gets its replies", async () => {
  const socket = connect({ ...server.address, allowHalfOpen: true });
  socket.end("set n 1\r\nincr n\r\n");
  const received: Buffer[] = [];
  for await (const chunk of socket) received.push(chunk as Buffer);
  expect(Buffer.concat(received).toString()).toBe("+OK\r\n:2\r\n");
});

test("inline commands are accepted", async () => {
  expect(await exchange('PING\r\nset greeting "hello you"\r\nget greeting\r\nQUIT\r\n')).toBe(
    "+PONG\r\n+OK\r\n$9\r\nhello you\r\n+OK\r\n",
  );
});

test("WATCH takes effect after the writes that precede it in a pipeline", async () => {
  const pipeline = "SET watched 1\r\nWATCH watched\r\nMULTI\r\nDEL watched\r\nEXEC\r\nPING\r\n";
  expect(await exchange(pipeline, "+PONG\r\n")).toBe(
    "+OK\r\n+OK\r\n+OK\r\n+QUEUED\r\n*1\r\n:1\r\n+PONG\r\n",
  );
});

test("a protocol error closes the connection after the earlier replies", async () => {
  const error = "-ERR Protocol error:";
  expect(await exchange(`${bulk("PING")}*x\r\n`)).toBe(
    `+PONG\r\n${error} invalid multibulk length\r\n`,
  );
  expect(await exchange("*1\r\n:1\r\n")).toBe(`${error} expected '$', got ':'\r\n`);
  expect(await exchange("*1\r\n$-1\r\n")).toBe(`${error} invalid bulk length\r\n`);
  expect(await exchange('GET "a\r\n')).toBe(`${error} unbalanced quotes in request\r\n`);
  expect(await exchange("x".repeat(70_000))).toBe(`${error} too big inline request\r\n`);
});

test("an oversized command or transaction is refused, and the connection stays open", async () => {
  const received = await exchange(
    `${bulk("SET", "a", "x".repeat(2_000))}${bulk("PING")}`,
    "+PONG\r\n",
  );
  expect(received).toBe("-ERR the command has 2014 bytes; the limit is 1000\r\n+PONG\r\n");
  const half = bulk("SET", "a", "x".repeat(600));
  expect(
    await exchange(`${bulk("MULTI")}${half}${half}${bulk("EXEC")}${bulk("PING")}`, "+PONG\r\n"),
  ).toBe(
    "+OK\r\n+QUEUED\r\n-ERR the transaction has more than 1000 bytes\r\n" +
      "-EXECABORT Transaction discarded because of previous errors.\r\n+PONG\r\n",
  );
});

const ABORTED = "-EXECABORT Transaction discarded because of previous errors.\r\n";

test.each([
  ["a command that is too long", bulk("SET", "new", "x".repeat(2_000))],
  ["an unknown subcommand", bulk("CLIENT", "NOSUCH")],
  ["an unsupported subcommand", bulk("CONFIG", "SET", "save", "")],
  ["a subcommand without its argument", bulk("CLIENT", "SETNAME")],
  ["MULTI", bulk("MULTI")],
  ["WATCH", bulk("WATCH", "old")],
])("%s aborts the transaction that it is in", async (_, command) => {
  const received = await exchange(
    `SET old 1\r\nMULTI\r\nDEL old\r\n${command}EXEC\r\nEXISTS old\r\nQUIT\r\n`,
  );
  expect(received.replace(/-ERR .*\r\n/, "(error)")).toBe(
    `+OK\r\n+OK\r\n+QUEUED\r\n(error)${ABORTED}:1\r\n+OK\r\n`,
  );
});

test("a value that is too long aborts its transaction, although the command is short enough", async () => {
  const other = await startTestServer();
  onTestFinished(other.close);
  const commands = [
    ["SET", "old", "1"],
    ["MULTI"],
    ["DEL", "old"],
    ["SET", "new", "x".repeat(600_000)],
    ["EXEC"],
    ["EXISTS", "old"],
  ];
  expect((await answers(other.address, commands)).slice(3)).toEqual([
    "-ERR string exceeds maximum allowed size (524288 bytes)\r\n",
    ABORTED,
    ":1\r\n",
  ]);
});

test("only ASCII white space separates the words of an inline command", () => {
  const read = (line: string) => [...new CommandReader(1_000).read(Buffer.from(`${line}\r\n`))];
  expect(read("SET 你a\tvoilà")).toMatchObject([{ words: ["SET", "你a", "voilà"] }]);
  expect(read(`SET key:"a b" ''`)).toMatchObject([{ words: ["SET", "key:a b", ""] }]);
  expect(() => read('GET "a"\u00a0')).toThrow("unbalanced quotes");
});

test("expiry times have 64 bits", async () => {
  const exchanges = [
    [`SET far 1 PX ${Number.MAX_SAFE_INTEGER}`, "+OK"],
    ["PEXPIREAT far 9223372036854775806", ":1"],
    ["PEXPIREAT far 9223372036854775807 GT", ":1"],
    ["INCR far", ":2"],
    ["PEXPIRETIME far", ":9223372036854775807"],
    ["PEXPIRE far 9223372036854775807", "-ERR invalid expire time in 'pexpire' command"],
    ["PEXPIREAT far -9223372036854775808", ":1"],
    ["EXISTS far", ":0"],
    ["QUIT", "+OK"],
  ];
  const lines = (side: number) => exchanges.map((exchange) => `${exchange[side]}\r\n`).join("");
  expect(await exchange(lines(0))).toBe(lines(1));
});

test("a client beyond the limit gets an error", async () => {
  const sockets = [1, 2, 3].map(() => connect(server.address));
  onTestFinished(() => sockets.forEach((socket) => socket.destroy()));
  for (const socket of sockets) {
    socket.write("PING\r\n");
    await once(socket, "data");
  }
  expect(await exchange("")).toBe("-ERR max number of clients reached\r\n");
});

test("clients get errors after the node has stopped", async () => {
  const other = await startTestServer();
  onTestFinished(other.close);
  await other.stop();
  const socket = connect(other.address);
  onTestFinished(() => void socket.destroy());
  socket.write(`${bulk("GET", "a")}${bulk("PING")}`);
  let received = "";
  socket.on("data", (chunk) => {
    received += chunk;
  });
  await until("both answers", () => received.endsWith("+PONG\r\n"));
  expect(received).toBe(
    "-ERR the node has stopped: it was not sent, so it was not done\r\n+PONG\r\n",
  );
});

test("the queued commands of a disconnected client are not run", async () => {
  const other = await startTestServer();
  onTestFinished(other.close);
  const client = new Redis({ ...other.address });
  onTestFinished(() => client.disconnect());
  await client.set("big", "x".repeat(500_000));
  const stalled = connect(other.address);
  stalled.pause();
  stalled.write(
    `${bulk("CLIENT", "SETNAME", "stalled")}${bulk("GET", "big").repeat(80)}${bulk("INCR", "n")}`,
  );
  const isConnected = async () => String(await client.client("LIST")).includes("name=stalled");
  while (!(await isConnected()));
  stalled.destroy();
  while (await isConnected());
  // Each read would let one of the stalled client's commands run, if any were still queued.
  for (let i = 0; i < 100; i++) await client.get("n");
  expect(await client.get("n")).toBeNull();
});
