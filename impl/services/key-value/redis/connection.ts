// A client's connection, from its first command to its last answer.

import type { Socket } from "node:net";
import { checkArity, findStoreCommand } from "../execute.ts";
import { CallError } from "../reply.ts";
import { type Answer, encodeAnswers } from "./answer.ts";
import { type Command, type CommandArgs, CommandReader, NoCommand } from "./command-reader.ts";
import type { RedisLimits } from "./limits.ts";
import { checkSubcommand, serverCommands } from "./server-commands.ts";
import type { ServerInfo, Session } from "./server-state.ts";
import type { RedisStore } from "./store-client.ts";
import { queueCommand, rejectCommand, rejectExec, transactionCommands } from "./transactions.ts";

// Who answers a command: the store, the server itself, or the transaction that the client has begun.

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

/** Commands of one client that are under way together. Their answers wait for each other in memory, so that long ones have to be few. */
const PIPELINE_DEPTH = { first: 16, most: 128 } as const;
const LARGE_OUTPUT_LENGTH = 2 ** 20;

/** Done when the connection has ended, for whatever reason. */
export const serveConnection = async (
  socket: Socket,
  session: Session,
  service: ServerContext,
): Promise<void> => {
  const { store, server, limits } = service;
  const reader = new CommandReader(limits.commandBytes);
  /** In the order of the commands. Where there is none yet, the store is asked for it. */
  let answers: (Answer | undefined)[] = [];
  let asked: Command[] = [];
  let by: "read" | "write" = "read";
  let together: number = PIPELINE_DEPTH.first;

  const settle = async (): Promise<void> => {
    const replies = asked.length === 0 ? [] : await store[by](asked);
    let at = 0;
    const all = answers.map((answer) => (answer === undefined ? replies[at++] : answer));
    [answers, asked] = [[], []];
    if (all.length === 0) return;
    const parts = encodeAnswers(all, session.version);
    const length = parts.reduce((sum, part) => sum + part.length, 0);
    together =
      length > LARGE_OUTPUT_LENGTH
        ? Math.ceil(together / 4)
        : Math.min(2 * together, PIPELINE_DEPTH.most);
    await send(socket, parts);
  };

  /** While this is at work, nothing more is read: a client that does not wait for answers is slowed down. */
  const take = async (bytes: Buffer): Promise<void> => {
    for (const command of reader.read(bytes)) {
      server.count();
      if (answers.length >= together) await settle();
      // Nobody waits for the rest.
      if (socket.destroyed) return;
      if ("refused" in command) {
        answers.push(rejectCommand(session, command.refused));
        continue;
      }
      const step = dispatch(session, command, service);
      if (step.by === "server") answers.push(step.answer);
      else if (step.by === "turn") {
        await settle();
        answers.push(await step.answer());
        await settle();
        if (session.isOver) return;
      } else {
        // Reads and writes go to the store by different ways, and would not stay in order.
        if (asked.length > 0 && by !== step.by) await settle();
        by = step.by;
        answers.push(undefined);
        asked.push(command);
      }
    }
  };

  const answer = async (bytes: Buffer): Promise<void> => {
    try {
      await take(bytes);
    } catch (error) {
      if (!(error instanceof NoCommand)) throw error;
      answers.push({ error: error.message });
      session.isOver = true;
    }
    await settle();
  };

  try {
    // What comes after the end is read past: to leave it would cut off the last answer.
    for await (const bytes of socket) {
      if (session.isOver) continue;
      await answer(bytes as Buffer);
      if (session.isOver) closeGracefully(socket);
    }
  } catch {
    // The connection was lost: there is nobody to tell.
  }
  socket.end();
};

/** Milliseconds that a client has to read the last answer, and to leave as well. */
const LINGER_MS = 1_000;

const closeGracefully = (socket: Socket): void => {
  const timer = setTimeout(() => socket.destroy(), LINGER_MS);
  socket.on("close", () => clearTimeout(timer));
  socket.end();
};

const send = async (socket: Socket, parts: readonly (string | Buffer)[]): Promise<void> => {
  if (socket.destroyed) return;
  socket.cork();
  let isFull = false;
  for (const part of parts) isFull = !socket.write(part) || isFull;
  socket.uncork();
  if (isFull) await waitForDrain(socket);
};

const waitForDrain = (socket: Socket): Promise<void> =>
  new Promise((resolve) => {
    const done = (): void => {
      socket.off("drain", done).off("close", done);
      resolve();
    };
    socket.on("drain", done).on("close", done);
  });
