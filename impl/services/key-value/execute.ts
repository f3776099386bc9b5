// Does calls one after the other, with nothing in between.

import { countBytes } from "./binary-text.ts";
import { getCommandKeys, type StoreCommand, type StoreCommands } from "./command.ts";
import { expiryCommands } from "./expiry-commands.ts";
import { parseWideTime, type TimeParser } from "./integers.ts";
import { keyCommands } from "./key-commands.ts";
import { CallError, type Reply } from "./reply.ts";
import type { Store } from "./store.ts";
import { MAX_VALUE_BYTES, stringCommands, VALUE_TOO_LONG } from "./string-commands.ts";

const storeCommands: StoreCommands = { ...stringCommands, ...expiryCommands, ...keyCommands };

/** All names of calls, in capitals. */
export const storeCommandNames: readonly string[] = Object.keys(storeCommands);

export const findStoreCommand = (name: string): StoreCommand | undefined => {
  const known = name.toUpperCase();
  return Object.hasOwn(storeCommands, known) ? storeCommands[known] : undefined;
};

/** What is wrong with the number of words. */
export const checkArity = (words: readonly string[], arity: number): string | undefined =>
  (arity < 0 ? words.length >= -arity : words.length === arity)
    ? undefined
    : `ERR wrong number of arguments for '${words[0].toLowerCase()}' command`;

/** Characters that the replies to one request may have together, so that they fit into a message. */
const MAX_REPLIES_LENGTH = 4 * 2 ** 20;

interface ExecuteOptions {
  /** All are done, even if there is no room for all replies. */
  readonly isWhole: boolean;
  /** Whatever would change the store is refused. */
  readonly isRead?: true;
  readonly parseTime?: TimeParser;
}

/** The first replies, as many as there is room for: the calls after these were not done. */
export const executeCommands = (
  store: Store,
  asked: readonly (readonly string[])[],
  now: number,
  { isWhole, isRead, parseTime = parseWideTime }: ExecuteOptions,
): Reply[] => {
  const replies: Reply[] = [];
  let room = MAX_REPLIES_LENGTH;
  for (const words of asked) {
    if (room <= 0 && !isWhole) break;
    const isRefused = isRead && findStoreCommand(words[0])?.isRead === undefined;
    const reply = isRefused
      ? { error: `ERR '${words[0]}' does not only read` }
      : executeCommand(store, words, now, parseTime);
    const size = measureReply(reply);
    const fits = size <= room || (!isWhole && size <= MAX_REPLIES_LENGTH);
    replies.push(
      fits
        ? reply
        : { error: `ERR the reply is too long: the limit is ${MAX_REPLIES_LENGTH} characters` },
    );
    if (fits) room -= size;
  }
  return replies;
};

const executeCommand = (
  store: Store,
  words: readonly string[],
  now: number,
  parseTime: TimeParser,
): Reply => {
  const [name, ...args] = words;
  const call = findStoreCommand(name);
  if (call === undefined) return { error: `ERR unknown command '${name}'` };
  const fault = checkArity(words, call.arity);
  if (fault !== undefined) return { error: fault };
  if (args.some(isTooLong)) return { error: VALUE_TOO_LONG };
  try {
    return call.run(store, args, now, parseTime);
  } catch (error) {
    if (error instanceof CallError) return { error: error.message };
    throw error;
  }
};

/** Whether an argument is longer than a value may be. A character has three bytes at most. */
export const isTooLong = (word: string): boolean =>
  3 * word.length > MAX_VALUE_BYTES && countBytes(word) > MAX_VALUE_BYTES;

const measureReply = (reply: Reply): number => {
  if (typeof reply === "string") return reply.length + 8;
  return Array.isArray(reply)
    ? reply.reduce((sum: number, one: Reply) => sum + measureReply(one), 8)
    : 8;
};

/** The keys that these calls name, or nothing if one of them concerns all. */
export const collectKeys = (asked: readonly (readonly string[])[]): string[] | undefined => {
  const named = asked.map((words) => {
    const call = findStoreCommand(words[0]);
    return call === undefined ? [] : getCommandKeys(call, words);
  });
  return named.some((some) => some === undefined) ? undefined : named.flatMap((some) => some ?? []);
};
