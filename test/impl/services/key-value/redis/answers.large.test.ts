// Any sequence of commands is answered as by a real server of Redis or Valkey, byte for byte.
import { connect } from "node:net";
import fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Address } from "../../../../../impl/runtime/tcp/address.ts";
import { anyCommands, anyInlineArguments } from "./any-command.ts";
import { answers, type RealServer, realServer, startRealServer } from "./real-server.ts";
import { type Served, served } from "./served.ts";

const MISSING =
  "there is no redis-server or valkey-server; put one on the PATH, or its path into QUORATE_REDIS_SERVER";

let ours: Served;
let theirs: RealServer | undefined;
beforeAll(async () => {
  ours = await served();
  if (realServer === undefined)
    process.stderr.write(`Answers are not compared with a real server: ${MISSING}\n`);
  else theirs = await startRealServer(realServer);
});
afterAll(async () => {
  await theirs?.close();
  await ours.close();
});

/** Keys in any order, and without what depends on the moment or on the server's version. */
const comparable = (words: readonly string[], answer: string): string => {
  const same = answer
    .replace(/:(\d+)\r/g, (all, digits) => (isMomentary(Number(digits)) ? ":some time\r" : all))
    .replace(/, with args beginning with: (?=\r)/, "");
  return words[0] === "KEYS" ? same.split("\r\n").sort().join("\r\n") : same;
};

/** How long a key has left, or when it expires. What is chosen here is 4,000,000,000 seconds after 1970, or long ago. */
const isMomentary = (time: number): boolean =>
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
  "a random sequence of commands, by version %s of the protocol",
  async (version, { skip }) => {
    if (theirs === undefined) return skip(MISSING);
    const { address } = theirs;
    await fc.assert(
      fc.asyncProperty(anyCommands, async (commands) => {
        const all = [["HELLO", version], ["FLUSHALL"], ...commands];
        const [told, expected] = await Promise.all([
          answers(ours.address, all),
          answers(address, all),
        ]);
        const shown = (replies: readonly string[]) =>
          all.map((words, at) => [words, comparable(words, replies[at])]).slice(1);
        expect(
          shown(
            told.map((answer, at) => alignTimesLeft(answer, expected[at], isTimeLeft(all, at))),
          ),
        ).toEqual(shown(expected));
      }),
      { numRuns: 500 },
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

test("inline commands are split into the same words", async ({ skip }) => {
  if (theirs === undefined) return skip(MISSING);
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
    { numRuns: 1_000, examples: [["k voil\xc3\xa0"]] },
  );
});
