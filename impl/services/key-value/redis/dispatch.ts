// Who answers a command: the store, the server itself, or the transaction that the client has begun.
import { checkArity, findStoreCommand } from "../perform.ts";
import { CallError } from "../reply.ts";
import type { Answer } from "./answer.ts";
import type { Command, CommandArgs } from "./command-reader.ts";
import type { RedisLimits } from "./limits.ts";
import { serverCommands } from "./server-calls.ts";
import type { ServerInfo } from "./server-facts.ts";
import type { Session } from "./session.ts";
import type { RedisStore } from "./store.ts";
import { checkSubcommand } from "./subcommands.ts";
import { queueCommand, rejectCommand, rejectExec, transactionCommands } from "./transactions.ts";

export interface ServerContext {
  readonly store: RedisStore;
  readonly server: ServerInfo;
  readonly limits: RedisLimits;
}

/** Where the answer comes from. */
export type Route =
  /** The store. */
  | { readonly by: "read" | "write" }
  /** The server, at once. */
  | { readonly by: "server"; readonly answer: Answer }
  /** The server, once all commands before this one are answered. */
  | { readonly by: "turn"; readonly answer: () => Answer | Promise<Answer> };

/** They change what the server knows of the client. */
const SESSION_COMMANDS = ["HELLO", "RESET", "QUIT", "UNWATCH"];

export const dispatch = (
  session: Session,
  command: Command,
  { store, server, limits }: ServerContext,
): Route => {
  const { words } = command;
  const name = words[0].toUpperCase();
  const transacted = getOwn(transactionCommands, name);
  const stored = transacted === undefined ? findStoreCommand(name) : undefined;
  const served = getOwn(serverCommands, name);
  const known = transacted ?? stored ?? served;
  const fault =
    known === undefined
      ? formatUnknownCommand(words)
      : (checkArity(words, known.arity) ?? checkSubcommand(name, words));
  if (fault !== undefined)
    return {
      by: "server",
      answer: name === "EXEC" ? rejectExec(session, fault) : rejectCommand(session, fault),
    };
  const run = (asked: CommandArgs): Answer =>
    catchAsAnswer(() =>
      serverCommands[asked[0].toUpperCase()].run(session, asked.slice(1), server),
    );
  if (transacted !== undefined)
    return {
      by: "turn",
      answer: () => catchAsAnswer(() => transacted.run(session, command, store, run)),
    };
  const isQueued = session.transaction !== undefined && name !== "RESET" && name !== "QUIT";
  if (isQueued)
    return { by: "server", answer: queueCommand(session, command, limits.commandBytes) };
  if (stored !== undefined) return { by: stored.isRead ? "read" : "write" };
  return SESSION_COMMANDS.includes(name)
    ? { by: "turn", answer: () => run(words) }
    : { by: "server", answer: run(words) };
};

const getOwn = <T>(calls: Readonly<Record<string, T>>, name: string): T | undefined =>
  Object.hasOwn(calls, name) ? calls[name] : undefined;

const catchAsAnswer = <T extends Answer | Promise<Answer>>(run: () => T): T | Answer => {
  try {
    const answer = run();
    return answer instanceof Promise ? (answer.catch(errorToAnswer) as T) : answer;
  } catch (error) {
    return errorToAnswer(error);
  }
};

const errorToAnswer = (error: unknown): Answer => ({
  error:
    error instanceof CallError
      ? error.message
      : `ERR ${error instanceof Error ? error.message : String(error)}`,
});

/** Characters of the arguments that are repeated. */
const MAX_ECHOED_LENGTH = 128;

const formatUnknownCommand = ([name, ...args]: CommandArgs): string => {
  const shown = args.map((arg) => `'${arg.slice(0, MAX_ECHOED_LENGTH)}' `).join("");
  return `ERR unknown command '${name.slice(0, MAX_ECHOED_LENGTH)}', with args beginning with: ${shown.slice(0, MAX_ECHOED_LENGTH)}`;
};
