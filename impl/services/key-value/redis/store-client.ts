// The replicated store, as the server asks it.

import type { Calls } from "../../../kit/client.ts";
import type { Schema } from "../../../kit/schema.ts";
import { hasWideTime } from "../integers.ts";
import type { keyValue } from "../key-value.ts";
import type { Reply } from "../reply.ts";
import type { Command, CommandArgs } from "./command-reader.ts";

// Commands of all clients, carried to the store together: what comes while a request is under way leaves with the next one. So they stay
// in order, and the log has one entry for many of them.

/** Asks the store, which answers the first commands, or all. */
export type SendBatch = (commands: readonly CommandArgs[]) => Promise<readonly Reply[]>;

/** Commands of one client, and the answers that it has so far. */
interface PendingClient {
  readonly commands: readonly Command[];
  readonly replies: Reply[];
  resolve(replies: readonly Reply[]): void;
}

/** `most` is what a request may cost. */
export const createBatcher = (
  carry: SendBatch,
  most: number,
): ((commands: readonly Command[]) => Promise<readonly Reply[]>) => {
  let waiting: PendingClient[] = [];
  let isBusy = false;

  /** The answer to each command that waits, for as long as there is one. */
  const answer = (next: () => Reply | undefined): void => {
    let done = 0;
    for (const { commands, replies, resolve } of waiting) {
      while (replies.length < commands.length) {
        const reply = next();
        if (reply === undefined) return void (waiting = waiting.slice(done));
        replies.push(reply);
      }
      done++;
      resolve(replies);
    }
    waiting = [];
  };

  const go = async (): Promise<void> => {
    while (waiting.length > 0) {
      const aboard = takeBatch(waiting, most);
      let at = 0;
      try {
        const replies = await carry(aboard);
        answer(() => replies[at++]);
      } catch (error) {
        // Whoever came meanwhile has waited as well, and would wait as long again.
        const failed = { error: `ERR ${error instanceof Error ? error.message : String(error)}` };
        answer(() => (at++ < aboard.length ? failed : NOT_SENT));
      }
    }
    isBusy = false;
  };

  return (commands) =>
    new Promise((resolve) => {
      waiting.push({ commands, replies: [], resolve });
      if (isBusy) return;
      isBusy = true;
      // Other clients may have sent something in the same moment.
      setImmediate(() => void go());
    });
};

const NOT_SENT: Reply = {
  error: "ERR the store does not answer: it was not asked, so it was not done",
};

/** The first that wait, as many as fit into a request, and one at least. */
const takeBatch = (waiting: readonly PendingClient[], most: number): CommandArgs[] => {
  const aboard: CommandArgs[] = [];
  let total = 0;
  for (const { commands, replies } of waiting) {
    for (let at = replies.length; at < commands.length; at++) {
      const { words, cost } = commands[at];
      total += cost;
      if (total > most && aboard.length > 0) return aboard;
      aboard.push(words);
    }
  }
  return aboard;
};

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
