// The definition of a Redis command that the store executes. The `*-commands.ts` files hold the
// tables.
import type { TimeParser } from "./integers.ts";
import type { Reply } from "./reply.ts";
import type { Store } from "./store.ts";

/**
 * Runs a command. `args` excludes its name. It may throw a `CallError`, but only before it changes
 * anything.
 */
export type CommandHandler = (
  store: Store,
  args: readonly string[],
  now: number,
  parseTime?: TimeParser,
) => Reply;

export interface StoreCommand {
  /** The number of arguments including the name, as in Redis. A negative number is a minimum. */
  readonly arity: number;
  readonly isRead?: true;
  /**
   * The positions of the keys, where the name is 0: the first, the last (counted from the end if
   * negative) and the step. A command without this field concerns all keys of the store.
   */
  readonly keys?: readonly [first: number, last: number, step: number];
  readonly run: CommandHandler;
}

export type StoreCommands = Readonly<Record<string, StoreCommand>>;

/** Common values of `StoreCommand.keys`. */
export const ONE_KEY = [1, 1, 1] as const;
export const TWO_KEYS = [1, 2, 1] as const;
export const ALL_KEYS = [1, -1, 1] as const;
export const KEY_VALUE_PAIRS = [1, -1, 2] as const;

/** Returns the keys that a command names, or undefined if it concerns all keys. */
export const getCommandKeys = (
  { keys }: StoreCommand,
  argv: readonly string[],
): string[] | undefined => {
  if (keys === undefined) return undefined;
  const [first, last, step] = keys;
  const end = last < 0 ? argv.length + last : last;
  return argv.filter((_, index) => index >= first && index <= end && (index - first) % step === 0);
};
