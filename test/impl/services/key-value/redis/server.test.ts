// What the server makes of bytes, and what it refuses.
import { once } from "node:events";
import { connect } from "node:net";
import { Redis } from "ioredis";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { bytesToText } from "../../../../../impl/services/key-value/binary-text.ts";
import { CommandReader } from "../../../../../impl/services/key-value/redis/command-reader.ts";
import { until } from "../../../../support/until.ts";
import { answers } from "./real-server.ts";
import { type Served, served } from "./served.ts";

let server: Served;
beforeAll(async () => {
  server = await served({ limits: { clients: 3, commandBytes: 1_000 } });
});
afterAll(() => server.close());

/** Sends bytes, and gives all that comes back until the answer ends so, or the server ends the connection. */
const told = async (bytes: string, end?: string): Promise<string> => {
  const socket = connect(server.address);
  onTestFinished(() => void socket.destroy());
  let said = "";
  let isOver = false;
  socket.on("data", (chunk) => {
    said += chunk.toString("latin1");
  });
  socket.on("close", () => {
    isOver = true;
  });
  socket.write(bytes, "latin1");
  await until("an answer", () => isOver || (end !== undefined && said.endsWith(end)));
  if (!isOver) {
    socket.end();
    await once(socket, "close");
  }
  return said;
};

const bulk = (...words: string[]) =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join("")}`;

test("commands are found however their bytes arrive", () => {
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

test("a client that has said all that it has to say is answered", async () => {
  const socket = connect({ ...server.address, allowHalfOpen: true });
  socket.end("set n 1\r\nincr n\r\n");
  const said: Buffer[] = [];
  for await (const chunk of socket) said.push(chunk as Buffer);
  expect(Buffer.concat(said).toString()).toBe("+OK\r\n:2\r\n");
});

test("a person types commands", async () => {
  expect(await told('PING\r\nset greeting "hello you"\r\nget greeting\r\nQUIT\r\n')).toBe(
    "+PONG\r\n+OK\r\n$9\r\nhello you\r\n+OK\r\n",
  );
});

test("what is no command ends the connection, after the answers to all before it", async () => {
  const error = "-ERR Protocol error:";
  expect(await told(`${bulk("PING")}*x\r\n`)).toBe(
    `+PONG\r\n${error} invalid multibulk length\r\n`,
  );
  expect(await told("*1\r\n:1\r\n")).toBe(`${error} expected '$', got ':'\r\n`);
  expect(await told("*1\r\n$-1\r\n")).toBe(`${error} invalid bulk length\r\n`);
  expect(await told('GET "a\r\n')).toBe(`${error} unbalanced quotes in request\r\n`);
  expect(await told("x".repeat(70_000))).toBe(`${error} too big inline request\r\n`);
});

test("what is too long is refused, and the connection goes on", async () => {
  const said = await told(`${bulk("SET", "a", "x".repeat(2_000))}${bulk("PING")}`, "+PONG\r\n");
  expect(said).toBe("-ERR the command has 2014 bytes; the limit is 1000\r\n+PONG\r\n");
  const half = bulk("SET", "a", "x".repeat(600));
  expect(
    await told(`${bulk("MULTI")}${half}${half}${bulk("EXEC")}${bulk("PING")}`, "+PONG\r\n"),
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
  const said = await told(
    `SET old 1\r\nMULTI\r\nDEL old\r\n${command}EXEC\r\nEXISTS old\r\nQUIT\r\n`,
  );
  expect(said.replace(/-ERR .*\r\n/, "(error)")).toBe(
    `+OK\r\n+OK\r\n+QUEUED\r\n(error)${ABORTED}:1\r\n+OK\r\n`,
  );
});

test("a value that is too long aborts its transaction, although the command is short enough", async () => {
  const other = await served();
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
  expect(await told(lines(0))).toBe(lines(1));
});

test("one client too many is told so", async () => {
  const sockets = [1, 2, 3].map(() => connect(server.address));
  onTestFinished(() => sockets.forEach((socket) => socket.destroy()));
  for (const socket of sockets) {
    socket.write("PING\r\n");
    await once(socket, "data");
  }
  expect(await told("")).toBe("-ERR max number of clients reached\r\n");
});

test("without the node, clients get errors", async () => {
  const other = await served();
  onTestFinished(other.close);
  await other.stop();
  const socket = connect(other.address);
  onTestFinished(() => void socket.destroy());
  socket.write(`${bulk("GET", "a")}${bulk("PING")}`);
  let said = "";
  socket.on("data", (chunk) => {
    said += chunk;
  });
  await until("both answers", () => said.endsWith("+PONG\r\n"));
  expect(said).toBe("-ERR the node has stopped: it was not sent, so it was not done\r\n+PONG\r\n");
});

test("what a client has still to be told when it leaves is not asked of the store any more", async () => {
  const other = await served();
  onTestFinished(other.close);
  const client = new Redis({ ...other.address });
  onTestFinished(() => client.disconnect());
  await client.set("big", "x".repeat(500_000));
  const deaf = connect(other.address);
  deaf.pause();
  deaf.write(
    `${bulk("CLIENT", "SETNAME", "deaf")}${bulk("GET", "big").repeat(80)}${bulk("INCR", "n")}`,
  );
  const isThere = async () => String(await client.client("LIST")).includes("name=deaf");
  while (!(await isThere()));
  deaf.destroy();
  while (await isThere());
  // Each of these reads goes along with one of the deaf client's, if there are any left.
  for (let i = 0; i < 100; i++) await client.get("n");
  expect(await client.get("n")).toBeNull();
});
