// Who answers a command: the store, the server itself, or the transaction that the client has begun.
import { arityFault, callOf } from "../perform.ts";
import { CallError } from "../reply.ts";
import type { Answer } from "./answer.ts";
import type { Command, Words } from "./command-reader.ts";
import type { RedisLimits } from "./limits.ts";
import { serverCalls } from "./server-calls.ts";
import type { ServerFacts } from "./server-facts.ts";
import type { Session } from "./session.ts";
import type { RedisStore } from "./store.ts";
import { checkSubcommand } from "./subcommands.ts";
import { queue, rejectCommand, rejectExec, transactionCalls } from "./transactions.ts";

export interface Service {
  readonly store: RedisStore;
  readonly server: ServerFacts;
  readonly limits: RedisLimits;
}

/** Where the answer comes from. */
export type Step =
  /** The store. */
  | { readonly by: "read" | "write" }
  /** The server, at once. */
  | { readonly by: "server"; readonly answer: Answer }
  /** The server, once all commands before this one are answered. */
  | { readonly by: "turn"; readonly answer: () => Answer | Promise<Answer> };

/** They change what the server knows of the client. */
const IN_TURN = ["HELLO", "RESET", "QUIT", "UNWATCH"];

export const dispatch = (
  session: Session,
  command: Command,
  { store, server, limits }: Service,
): Step => {
  const { words } = command;
  const name = words[0].toUpperCase();
  const transacted = own(transactionCalls, name);
  const stored = transacted === undefined ? callOf(name) : undefined;
  const served = own(serverCalls, name);
  const known = transacted ?? stored ?? served;
  const fault =
    known === undefined
      ? unknown(words)
      : (arityFault(words, known.arity) ?? checkSubcommand(name, words));
  if (fault !== undefined)
    return {
      by: "server",
      answer: name === "EXEC" ? rejectExec(session, fault) : rejectCommand(session, fault),
    };
  const run = (asked: Words): Answer =>
    caught(() => serverCalls[asked[0].toUpperCase()].run(session, asked.slice(1), server));
  if (transacted !== undefined)
    return { by: "turn", answer: () => caught(() => transacted.run(session, command, store, run)) };
  const isQueued = session.transaction !== undefined && name !== "RESET" && name !== "QUIT";
  if (isQueued) return { by: "server", answer: queue(session, command, limits.commandBytes) };
  if (stored !== undefined) return { by: stored.isRead ? "read" : "write" };
  return IN_TURN.includes(name)
    ? { by: "turn", answer: () => run(words) }
    : { by: "server", answer: run(words) };
};

const own = <T>(calls: Readonly<Record<string, T>>, name: string): T | undefined =>
  Object.hasOwn(calls, name) ? calls[name] : undefined;

const caught = <T extends Answer | Promise<Answer>>(run: () => T): T | Answer => {
  try {
    const answer = run();
    return answer instanceof Promise ? (answer.catch(faultOf) as T) : answer;
  } catch (error) {
    return faultOf(error);
  }
};

const faultOf = (error: unknown): Answer => ({
  error:
    error instanceof CallError
      ? error.message
      : `ERR ${error instanceof Error ? error.message : String(error)}`,
});

/** Characters of the arguments that are repeated. */
const SHOWN = 128;

const unknown = ([name, ...args]: Words): string => {
  const shown = args.map((arg) => `'${arg.slice(0, SHOWN)}' `).join("");
  return `ERR unknown command '${name.slice(0, SHOWN)}', with args beginning with: ${shown.slice(0, SHOWN)}`;
};
