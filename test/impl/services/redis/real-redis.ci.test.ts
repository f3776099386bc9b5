// Compares the Redis port's replies with those of a real Redis or Valkey server, byte for byte.
import { connect } from "node:net";
import fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Address } from "../../../../impl/runtime/tcp/address.ts";
import { isLarge, seedCount } from "../../../large.ts";
import { anyCommands, anyInlineArguments } from "./any-command.ts";
import { answers, type RealServer, realServer, startRealServer } from "./real-server.ts";
import { startTestServer, type TestServer } from "./test-server.ts";

const MISSING =
  "there is no redis-server or valkey-server; put one on the PATH, or its path into QUORATE_REDIS_SERVER";

let ours: TestServer;
let theirs: RealServer;
beforeAll(async () => {
  if (realServer === undefined) throw new Error(MISSING);
  ours = await startTestServer();
  theirs = await startRealServer(realServer);
});
afterAll(async () => {
  await theirs?.close();
  await ours?.close();
});

/** Sorts keys, and removes the parts that depend on the clock or on the server's version. */
const normalizeReply = (command: readonly string[], answer: string): string => {
  const normalized = answer
    .replace(/:(\d+)\r/g, (all, digits) => (dependsOnClock(Number(digits)) ? ":some time\r" : all))
    .replace(/, with args beginning with: (?=\r)/, "");
  return command[0] === "KEYS" ? normalized.split("\r\n").sort().join("\r\n") : normalized;
};

/**
 * Whether a number is a TTL or a relative expiry. The generated absolute times are near 0 or
 * 4,000,000,000 seconds.
 */
const dependsOnClock = (time: number): boolean =>
  time > 900_000 && time < 3_900_000_000_000 && !(time > 3_900_000_000 && time < 4_100_000_000);

/** Whether the answer to a command may hold the time that a key has left. */
const isTimeLeft = (commands: readonly (readonly string[])[], at: number): boolean =>
  /^P?TTL$/.test(commands[at][0]) ||
  (commands[at][0] === "EXEC" && commands.some(([name]) => /^P?TTL$/.test(name)));

/** The two servers read their clocks at different moments. Replaces each large time left by the other server's, if it is near. */
const alignTimesLeft = (answer: string, other: string, hasTimesLeft: boolean): string => {
  if (!hasTimesLeft) return answer;
  const LARGE = /(?<=:)\d{13,}(?=\r)/g;
  const times = other.match(LARGE) ?? [];
  return answer.replace(LARGE, (time) => {
    const otherTime = times.shift() ?? "0";
    return Math.abs(Number(BigInt(time) - BigInt(otherTime))) < 60_000 ? otherTime : time;
  });
};

test.for(["2", "3"])(
  "random commands get the same replies as from real Redis, with RESP%s",
  async (version) => {
    const { address } = theirs;
    await fc.assert(
      fc.asyncProperty(anyCommands, async (commands) => {
        const all = [["HELLO", version], ["FLUSHALL"], ...commands];
        const [actual, expected] = await Promise.all([
          answers(ours.address, all),
          answers(address, all),
        ]);
        const withCommands = (replies: readonly string[]) =>
          all.map((command, at) => [command, normalizeReply(command, replies[at])]).slice(1);
        expect(
          withCommands(
            actual.map((answer, at) => alignTimesLeft(answer, expected[at], isTimeLeft(all, at))),
          ),
        ).toEqual(withCommands(expected));
      }),
      { numRuns: isLarge ? seedCount(300) : version === "2" ? 200 : 100 },
    );
  },
);

/**
 * Sends lines, and returns all that arrives until the server closes the connection. Each line waits for the answer to the one
 * before, because Redis 8.8 does not report a protocol error in the middle of a pipeline.
 */
const exchange = async (address: Address, lines: readonly string[]): Promise<string> => {
  const socket = connect(address);
  socket.setTimeout(30_000, () => socket.destroy(new Error("no answer")));
  const unsent = lines.map((line) => `${line}\r\n`);
  socket.write(unsent.shift()!, "latin1");
  let received = "";
  for await (const chunk of socket) {
    received += chunk.toString("latin1");
    if (unsent.length > 0 && !received.includes("Protocol error"))
      socket.write(unsent.shift()!, "latin1");
  }
  return received;
};

test("inline commands are split into the same arguments as by real Redis", async () => {
  const { address } = theirs;
  // We follow the quoting rules of Redis. Valkey 9 has its own: it accepts `'a'b` and `"\"`. Lines with quotes are not compared with it.
  const hasOtherQuoting = (await exchange(address, ["ECHO 'a'b", "QUIT"])).startsWith("$2");
  await fc.assert(
    fc.asyncProperty(anyInlineArguments, async (text) => {
      fc.pre(!(hasOtherQuoting && /["']/.test(text)));
      // MGET counts the words, and the others show their bytes.
      const lines = ["FLUSHALL", `MGET ${text}`, `ECHO ${text}`, `SET ${text}`, "KEYS *", "QUIT"];
      const [found, expected] = await Promise.all([
        exchange(ours.address, lines),
        exchange(address, lines),
      ]);
      expect(found).toBe(expected);
    }),
    { numRuns: isLarge ? seedCount(500) : 200, examples: [["k voil\xc3\xa0"]] },
  );
});
