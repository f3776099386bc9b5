// The deadlines here run on a fake clock, and the store is a stand-in that has no timers.
import { connect } from "node:net";
import { onTestFinished, test, vi } from "vitest";
import { createInputQueue } from "../../../../impl/runtime/tcp/input-budget.ts";
import { type RedisOptions, startRedis } from "../../../../impl/services/redis/start-redis.ts";
import { until } from "../../../support/until.ts";

const answerOk = async ({ calls }: { calls: string[][] }) => ({
  type: "replies",
  replies: calls.map(() => ({ status: "OK" })),
});

/** The server gets only the one reservation that each listener can always have. */
const serve = async (options: RedisOptions = {}) => {
  const budget = createInputQueue();
  onTestFinished(budget.reserve(2 ** 40, () => undefined).release);
  const server = await startRedis({ run: answerOk, read: answerOk } as never, options);
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(async () => {
    await server.close();
    vi.useRealTimers();
  });
  const open = () => {
    const socket = connect(server.address).on("error", () => undefined);
    onTestFinished(() => void socket.destroy());
    let text = "";
    socket.on("data", (bytes) => (text += bytes));
    const expectEnding = (ending: string) =>
      until(
        () => `${JSON.stringify(text)} ends with ${ending}`,
        () => text.endsWith(`${ending}\r\n`),
      );
    const ask = (input: string, ending: string) => {
      text = "";
      socket.write(input);
      return expectEnding(ending);
    };
    return { socket, ask, expectEnding };
  };
  return { open, waitForQueue: () => until("a client waits", budget.isContended) };
};

const LARGE_SET = `*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$200000\r\n${"x".repeat(200_000)}\r\n`;
const STALLED = "-ERR a large request made no progress for 10000 ms";

test("a client has ten seconds for the password, also after a wrong one and after RESET", async () => {
  const { open } = await serve({ password: "sesame" });
  const [guesser, member, former] = [open(), open(), open()];
  await guesser.ask("PING\r\n", "required.");
  await member.ask("AUTH sesame\r\n", "+OK");
  await former.ask("AUTH sesame\r\nRESET\r\n", "+RESET");
  vi.advanceTimersByTime(9_000);
  await guesser.ask("AUTH barley\r\n", "disabled.");
  vi.advanceTimersByTime(1_000);
  for (const client of [guesser, former])
    await client.expectEnding("-ERR no password within 10000 ms");
  await member.ask("PING\r\n", "+PONG");
});

test("a large command needs the password, which may arrive in the same packet", async () => {
  const password = "long".repeat(2_000);
  const { open } = await serve({ password });
  const refusal = "a command of this size needs the password first";
  await open().ask(LARGE_SET, refusal);
  await open().ask(`*100000\r\n${"$0\r\n\r\n".repeat(5_000)}`, refusal);
  await open().ask(`AUTH ${password}\r\n${LARGE_SET}`, "+OK\r\n+OK");
});

test("silent connections make way for a client that has the password", async () => {
  const { open } = await serve({ password: "sesame", limits: { clients: 2 } });
  const [member, silent] = [open(), open()];
  await member.ask("AUTH sesame\r\n", "+OK");
  await silent.ask("PING\r\n", "required.");
  await open().ask("AUTH sesame\r\n", "+OK");
  await until("the silent one is closed", () => silent.socket.destroyed);
  await member.ask("PING\r\n", "+PONG");
  await open().expectEnding("-ERR max number of clients reached");
});

test("a large command waits for one that stalls, until that is dropped, and small ones pass", async () => {
  const { open, waitForQueue } = await serve();
  const [stalled, waiting, small] = [open(), open(), open()];
  await small.ask("PING\r\nSET k", "+PONG");
  stalled.socket.write(LARGE_SET.slice(0, -10));
  await until("its deadline runs", () => vi.getTimerCount() > 0);
  const answered = waiting.ask(LARGE_SET, "+OK");
  await waitForQueue();
  await small.ask(" v\r\n", "+OK");
  // The rest of its bytes may arrive late, and restart the deadline.
  await until("it is dropped", () => vi.advanceTimersByTime(10_000) && stalled.socket.destroyed);
  await Promise.all([stalled.expectEnding(STALLED), answered]);
});

test("a client may rest in a large transaction until another needs its room", async () => {
  const { open, waitForQueue } = await serve();
  const resting = open();
  await resting.ask(`MULTI\r\n${LARGE_SET}`, "+QUEUED");
  vi.advanceTimersByTime(60_000);
  await resting.ask("PING\r\n", "+QUEUED");
  const answered = open().ask(LARGE_SET, "+OK");
  await waitForQueue();
  vi.advanceTimersByTime(10_000);
  await Promise.all([resting.expectEnding(STALLED), answered]);
});
