// Looks up Redis commands and executes a batch of them atomically.

import { countBytes } from "./binary-text.ts";
import { getCommandKeys, type StoreCommand, type StoreCommands } from "./command.ts";
import { expiryCommands } from "./expiry-commands.ts";
import { parseWideTime, type TimeParser } from "./integers.ts";
import { keyCommands } from "./key-commands.ts";
import { CallError, MAX_REPLIES_LENGTH, type Reply } from "./reply.ts";
import type { Store } from "./store.ts";
import { MAX_VALUE_BYTES, stringCommands, VALUE_TOO_LONG } from "./string-commands.ts";

const storeCommands: StoreCommands = { ...stringCommands, ...expiryCommands, ...keyCommands };

/** The names of all store commands, in upper case. */
export const storeCommandNames: readonly string[] = Object.keys(storeCommands);

export const findStoreCommand = (name: string): StoreCommand | undefined => {
  const upperName = name.toUpperCase();
  return Object.hasOwn(storeCommands, upperName) ? storeCommands[upperName] : undefined;
};

/** Returns Redis's error for a wrong number of arguments, or undefined if it is right. */
export const checkArity = (argv: readonly string[], arity: number): string | undefined =>
  (arity < 0 ? argv.length >= -arity : argv.length === arity)
    ? undefined
    : `ERR wrong number of arguments for '${argv[0].toLowerCase()}' command`;

interface ExecuteOptions {
  /** Executes all commands, even if their replies do not all fit. */
  readonly isWhole: boolean;
  /** Rejects commands that could change the store. */
  readonly isRead?: true;
  readonly parseTime?: TimeParser;
}

/**
 * Executes commands until the replies reach their size limit. Commands without a reply in the
 * result were not executed.
 */
export const executeCommands = (
  store: Store,
  commands: readonly (readonly string[])[],
  now: number,
  { isWhole, isRead, parseTime = parseWideTime }: ExecuteOptions,
): Reply[] => {
  const replies: Reply[] = [];
  let remaining = MAX_REPLIES_LENGTH;
  for (const argv of commands) {
    if (remaining <= 0 && !isWhole) break;
    const isRefused = isRead && findStoreCommand(argv[0])?.isRead === undefined;
    const reply = isRefused
      ? { error: `ERR '${argv[0]}' does not only read` }
      : executeCommand(store, argv, now, parseTime);
    const size = measureReply(reply);
    const fits = size <= remaining || (!isWhole && size <= MAX_REPLIES_LENGTH);
    replies.push(
      fits
        ? reply
        : { error: `ERR the reply is too long: the limit is ${MAX_REPLIES_LENGTH} characters` },
    );
    if (fits) remaining -= size;
  }
  return replies;
};

const executeCommand = (
  store: Store,
  argv: readonly string[],
  now: number,
  parseTime: TimeParser,
): Reply => {
  const [name, ...args] = argv;
  const command = findStoreCommand(name);
  if (command === undefined) return { error: `ERR unknown command '${name}'` };
  const arityError = checkArity(argv, command.arity);
  if (arityError !== undefined) return { error: arityError };
  if (args.some(isTooLong)) return { error: VALUE_TOO_LONG };
  try {
    return command.run(store, args, now, parseTime);
  } catch (error) {
    if (error instanceof CallError) return { error: error.message };
    throw error;
  }
};

/**
 * Whether an argument exceeds the value limit. A UTF-16 unit takes at most three bytes, so short
 * arguments need no counting.
 */
export const isTooLong = (argument: string): boolean =>
  3 * argument.length > MAX_VALUE_BYTES && countBytes(argument) > MAX_VALUE_BYTES;

const measureReply = (reply: Reply): number => {
  if (typeof reply === "string") return reply.length + 8;
  return Array.isArray(reply)
    ? reply.reduce((sum: number, one: Reply) => sum + measureReply(one), 8)
    : 8;
};

/** Returns the keys that the commands name, or undefined if one of them concerns all keys. */
export const collectKeys = (commands: readonly (readonly string[])[]): string[] | undefined => {
  const keyLists = commands.map((argv) => {
    const command = findStoreCommand(argv[0]);
    return command === undefined ? [] : getCommandKeys(command, argv);
  });
  return keyLists.some((keys) => keys === undefined)
    ? undefined
    : keyLists.flatMap((keys) => keys ?? []);
};
