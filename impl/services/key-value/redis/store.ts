// The replicated store, as the server asks it.
import type { Calls } from "../../../kit/client.ts";
import type { Schema } from "../../../kit/schema.ts";
import { hasWideTime } from "../expiry-time.ts";
import type { keyValue } from "../key-value.ts";
import type { Reply } from "../reply.ts";
import type { Command, CommandArgs } from "./command-reader.ts";
import { createBatcher } from "./lane.ts";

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
export type WatchedKey = readonly [key: string, version: number];

export interface RedisStore {
  read(commands: readonly Command[]): Promise<readonly Reply[]>;
  write(commands: readonly Command[]): Promise<readonly Reply[]>;
  /** The versions of these keys. Those that do not exist get one, which takes a write. */
  watch?(keys: CommandArgs): Promise<Reply>;
  /** All or nothing, with nothing in between. Without an answer, a watched key has changed, and nothing was done. */
  transaction(
    commands: readonly CommandArgs[],
    watched: readonly WatchedKey[],
  ): Promise<readonly Reply[] | undefined>;
}

/**
 * Bytes of the commands that leave together. Enough for a thousand small ones: nodes keep thousands of entries in memory, however long
 * they are.
 */
const MAX_BATCH_BYTES = 64 * 1024;

/** A request needs one call at least. */
const NO_OP: readonly CommandArgs[] = [["EXISTS", ""]];

export const createRedisStore = (node: KeyValueNode): RedisStore => {
  const run = async (
    commands: readonly CommandArgs[],
    more: Omit<Parameters<KeyValueNode["run"]>[0], "calls"> = {},
  ) => {
    // Nodes of earlier releases refuse this field, so it is sent only when it is needed.
    const times = commands.some(hasWideTime) ? { wideTimes: true as const } : {};
    const answer = await node.run({ calls: asMutable(commands), ...times, ...more });
    if (answer.type === "replies") return answer.replies;
    if (answer.type === "changed") return undefined;
    throw new Error("why" in answer ? answer.why : `the store answers with ${answer.type}`);
  };
  const done = async (commands: readonly CommandArgs[]): Promise<readonly Reply[]> =>
    (await run(commands)) ?? [];

  const read = async (commands: readonly CommandArgs[]): Promise<readonly Reply[]> => {
    const calls = asMutable(commands);
    let answer = await node.read({ calls });
    if (answer.type === "expired") {
      // The log has to say that the time is up. It need not hold what is read, unless the next key expires at once.
      await run(NO_OP);
      answer = await node.read({ calls });
    }
    if (answer.type === "expired") return done(commands);
    if (answer.type === "replies") return answer.replies;
    throw new Error("why" in answer ? answer.why : `the store answers with ${answer.type}`);
  };

  return {
    read: createBatcher(read, MAX_BATCH_BYTES),
    write: createBatcher(done, MAX_BATCH_BYTES),
    watch: async (keys) => (await run([["WATCH", ...keys]], { watching: [...keys] }))?.[0] ?? null,
    transaction: (commands, watched) =>
      run(commands.length > 0 ? commands : NO_OP, {
        whole: true,
        watched: watched.map(([key, version]) => [key, version]),
      }),
  };
};

/** A request copies what it is given, and changes nothing. */
const asMutable = (commands: readonly CommandArgs[]): string[][] => commands as string[][];
