// A call that the store understands: one of the commands of Redis.
import type { TimeParser } from "./integers.ts";
import type { Reply } from "./reply.ts";
import type { Store } from "./store.ts";

/** `args` are those after the name. Throws a `CallError` before it changes anything. */
export type CommandHandler = (
  store: Store,
  args: readonly string[],
  now: number,
  parseTime?: TimeParser,
) => Reply;

export interface StoreCommand {
  /** How many words it has, its name included; at least so many if negative. */
  readonly arity: number;
  readonly isRead?: true;
  /**
   * Which of its words are keys, counted from its name: the first, the last (from the end if negative) and the step. Without them, it
   * concerns all keys of the store.
   */
  readonly keys?: readonly [first: number, last: number, step: number];
  readonly run: CommandHandler;
}

export type StoreCommands = Readonly<Record<string, StoreCommand>>;

/** Places of keys that many calls have. */
export const ONE_KEY = [1, 1, 1] as const;
export const TWO_KEYS = [1, 2, 1] as const;
export const ALL_KEYS = [1, -1, 1] as const;
export const KEY_VALUE_PAIRS = [1, -1, 2] as const;

/** The keys that a call names, or nothing if it concerns all. */
export const getCommandKeys = (
  { keys }: StoreCommand,
  words: readonly string[],
): string[] | undefined => {
  if (keys === undefined) return undefined;
  const [first, last, step] = keys;
  const end = last < 0 ? words.length + last : last;
  return words.filter((_, at) => at >= first && at <= end && (at - first) % step === 0);
};
