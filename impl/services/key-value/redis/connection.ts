// A client's connection, from its first command to its last answer.
import type { Socket } from "node:net";
import { type Answer, encodeAnswers } from "./answer.ts";
import { type Command, CommandReader } from "./command-reader.ts";
import { dispatch, type ServerContext } from "./dispatch.ts";
import { NoCommand } from "./no-command.ts";
import type { Session } from "./session.ts";
import { rejectCommand } from "./transactions.ts";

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
