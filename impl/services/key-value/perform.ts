// Does calls one after the other, with nothing in between.
import { type Call, type Calls, keysOf } from "./call.ts";
import { expiry } from "./expiry.ts";
import { parseWideTime, type TimeParser } from "./expiry-time.ts";
import { keys } from "./keys.ts";
import { CallError, type Reply } from "./reply.ts";
import type { Store } from "./store.ts";
import { lengthOf } from "./texts.ts";
import { LONGEST, tooLong, values } from "./values.ts";

const calls: Calls = { ...values, ...expiry, ...keys };

/** All names of calls, in capitals. */
export const callNames: readonly string[] = Object.keys(calls);

export const callOf = (name: string): Call | undefined => {
  const known = name.toUpperCase();
  return Object.hasOwn(calls, known) ? calls[known] : undefined;
};

/** What is wrong with the number of words. */
export const arityFault = (words: readonly string[], arity: number): string | undefined =>
  (arity < 0 ? words.length >= -arity : words.length === arity)
    ? undefined
    : `ERR wrong number of arguments for '${words[0].toLowerCase()}' command`;

/** Characters that the replies to one request may have together, so that they fit into a message. */
const ROOM = 4 * 2 ** 20;

interface Manner {
  /** All are done, even if there is no room for all replies. */
  readonly isWhole: boolean;
  /** Whatever would change the store is refused. */
  readonly isRead?: true;
  readonly parseTime?: TimeParser;
}

/** The first replies, as many as there is room for: the calls after these were not done. */
export const perform = (
  store: Store,
  asked: readonly (readonly string[])[],
  now: number,
  { isWhole, isRead, parseTime = parseWideTime }: Manner,
): Reply[] => {
  const replies: Reply[] = [];
  let room = ROOM;
  for (const words of asked) {
    if (room <= 0 && !isWhole) break;
    const isRefused = isRead && callOf(words[0])?.isRead === undefined;
    const reply = isRefused
      ? { error: `ERR '${words[0]}' does not only read` }
      : replyTo(store, words, now, parseTime);
    const size = sizeOf(reply);
    const fits = size <= room || (!isWhole && size <= ROOM);
    replies.push(
      fits ? reply : { error: `ERR the reply is too long: the limit is ${ROOM} characters` },
    );
    if (fits) room -= size;
  }
  return replies;
};

const replyTo = (
  store: Store,
  words: readonly string[],
  now: number,
  parseTime: TimeParser,
): Reply => {
  const [name, ...args] = words;
  const call = callOf(name);
  if (call === undefined) return { error: `ERR unknown command '${name}'` };
  const fault = arityFault(words, call.arity);
  if (fault !== undefined) return { error: fault };
  if (args.some(isTooLong)) return { error: tooLong };
  try {
    return call.run(store, args, now, parseTime);
  } catch (error) {
    if (error instanceof CallError) return { error: error.message };
    throw error;
  }
};

/** Whether an argument is longer than a value may be. A character has three bytes at most. */
export const isTooLong = (word: string): boolean =>
  3 * word.length > LONGEST && lengthOf(word) > LONGEST;

const sizeOf = (reply: Reply): number => {
  if (typeof reply === "string") return reply.length + 8;
  return Array.isArray(reply) ? reply.reduce((sum: number, one: Reply) => sum + sizeOf(one), 8) : 8;
};

/** The keys that these calls name, or nothing if one of them concerns all. */
export const keysIn = (asked: readonly (readonly string[])[]): string[] | undefined => {
  const named = asked.map((words) => {
    const call = callOf(words[0]);
    return call === undefined ? [] : keysOf(call, words);
  });
  return named.some((some) => some === undefined) ? undefined : named.flatMap((some) => some ?? []);
};
