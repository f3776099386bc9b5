// The replicated store, as the server asks it.
import type { Calls } from "../../../kit/calls.ts";
import type { Schema } from "../../../kit/schema.ts";
import { hasWideTime } from "../expiry-time.ts";
import type { keyValue } from "../key-value.ts";
import type { Reply } from "../reply.ts";
import type { Command, Words } from "./command-reader.ts";
import { lane } from "./lane.ts";

/** A node of the key-value store in this process, or a client of nodes elsewhere. */
export type KeyValueNode = Pick<
  Calls<
    Omit<Schema, "commands" | "results"> & {
      commands: typeof keyValue.commands;
      results: typeof keyValue.results;
    }
  >,
  "run" | "read"
>;

/** A key with the version that it must still have. */
export type Watched = readonly [key: string, version: number];

export interface RedisStore {
  read(commands: readonly Command[]): Promise<readonly Reply[]>;
  write(commands: readonly Command[]): Promise<readonly Reply[]>;
  /** The versions of these keys. Those that do not exist get one, which takes a write. */
  watch?(keys: Words): Promise<Reply>;
  /** All or nothing, with nothing in between. Without an answer, a watched key has changed, and nothing was done. */
  transaction(
    commands: readonly Words[],
    watched: readonly Watched[],
  ): Promise<readonly Reply[] | undefined>;
}

/**
 * Bytes of the commands that leave together. Enough for a thousand small ones: nodes keep thousands of entries in memory, however long
 * they are.
 */
const TOGETHER = 64 * 1024;

/** A request needs one call at least. */
const NOTHING: readonly Words[] = [["EXISTS", ""]];

export const redisStore = (node: KeyValueNode): RedisStore => {
  const run = async (
    commands: readonly Words[],
    more: Omit<Parameters<KeyValueNode["run"]>[0], "calls"> = {},
  ) => {
    // Nodes of earlier releases refuse this field, so it is sent only when it is needed.
    const times = commands.some(hasWideTime) ? { wideTimes: true as const } : {};
    const answer = await node.run({ calls: given(commands), ...times, ...more });
    if (answer.type === "replies") return answer.replies;
    if (answer.type === "changed") return undefined;
    throw new Error("why" in answer ? answer.why : `the store answers with ${answer.type}`);
  };
  const done = async (commands: readonly Words[]): Promise<readonly Reply[]> =>
    (await run(commands)) ?? [];

  const read = async (commands: readonly Words[]): Promise<readonly Reply[]> => {
    const calls = given(commands);
    let answer = await node.read({ calls });
    if (answer.type === "expired") {
      // The log has to say that the time is up. It need not hold what is read, unless the next key expires at once.
      await run(NOTHING);
      answer = await node.read({ calls });
    }
    if (answer.type === "expired") return done(commands);
    if (answer.type === "replies") return answer.replies;
    throw new Error("why" in answer ? answer.why : `the store answers with ${answer.type}`);
  };

  return {
    read: lane(read, TOGETHER),
    write: lane(done, TOGETHER),
    watch: async (keys) => (await run([["WATCH", ...keys]], { watching: [...keys] }))?.[0] ?? null,
    transaction: (commands, watched) =>
      run(commands.length > 0 ? commands : NOTHING, {
        whole: true,
        watched: watched.map(([key, version]) => [key, version]),
      }),
  };
};

/** A request copies what it is given, and changes nothing. */
const given = (commands: readonly Words[]): string[][] => commands as string[][];
