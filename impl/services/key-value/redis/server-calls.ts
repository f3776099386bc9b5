// Commands that the server answers by itself, without the store.
import { getCommandKeys, type StoreCommand } from "../call.ts";
import { compileGlob } from "../glob.ts";
import { findStoreCommand, storeCommandNames } from "../perform.ts";
import { CallError, OK } from "../reply.ts";
import type { Answer } from "./answer.ts";
import { runClientCommand } from "./client-call.ts";
import type { CommandArgs } from "./command-reader.ts";
import { runHello } from "./hello.ts";
import type { ServerInfo } from "./server-facts.ts";
import { createSession, type Session } from "./session.ts";

interface ServerCommand {
  readonly arity: number;
  readonly run: (session: Session, args: CommandArgs, server: ServerInfo) => Answer;
}

const unknownSubcommand = (command: string, part: string): CallError =>
  new CallError(`ERR unknown subcommand '${part}'. Try ${command} HELP.`);

/** As Redis describes commands: name, number of words, flags, where keys stand, and four lists that are empty here. */
const describeCommand = (name: string): Answer => {
  const call = findStoreCommand(name);
  const known = serverCommands[name.toUpperCase()];
  if (call === undefined && known === undefined) return null;
  const [first, last, step] = call?.keys ?? [0, 0, 0];
  const flags = call === undefined ? "fast" : call.isRead ? "readonly" : "write";
  return [
    name.toLowerCase(),
    (call ?? known).arity,
    [{ status: flags }],
    first,
    last,
    step,
    [],
    [],
    [],
    [],
  ];
};

const listCommandNames = (): string[] => [...storeCommandNames, ...Object.keys(serverCommands)];

const runCommandCommand: ServerCommand["run"] = (_, [part = "", ...rest]) => {
  const parts: Readonly<Record<string, () => Answer>> = {
    "": () => listCommandNames().map(describeCommand),
    INFO: () => (rest.length === 0 ? listCommandNames() : rest).map(describeCommand),
    COUNT: () => listCommandNames().length,
    LIST: () => listCommandNames().map((name) => name.toLowerCase()),
    DOCS: () => ({ map: [] }),
    GETKEYS: () => {
      const keys =
        rest.length === 0
          ? []
          : getCommandKeys(findStoreCommand(rest[0]) ?? ({} as StoreCommand), rest);
      if (keys === undefined || keys.length === 0)
        throw new CallError("ERR The command has no key arguments");
      return keys;
    },
  };
  const known = part.toUpperCase();
  if (!Object.hasOwn(parts, known)) throw unknownSubcommand("COMMAND", part);
  return parts[known]();
};

const runConfig: ServerCommand["run"] = (_, [part, ...patterns], { settings }) => {
  if (part.toUpperCase() !== "GET")
    throw new CallError(`ERR CONFIG ${part.toUpperCase()} is not supported: only CONFIG GET is`);
  const isWanted = patterns.map((pattern) => compileGlob(pattern.toLowerCase()));
  return {
    map: Object.entries(settings).filter(([name]) => isWanted.some((wants) => wants(name))),
  };
};

const runSelect: ServerCommand["run"] = (_, [index]) => {
  if (!/^-?\d+$/.test(index)) throw new CallError("ERR value is not an integer or out of range");
  if (Number(index) !== 0) throw new CallError("ERR DB index is out of range");
  return OK;
};

export const serverCommands: Readonly<Record<string, ServerCommand>> = {
  PING: {
    arity: -1,
    run: (_, args) => (args.length === 0 ? { status: "PONG" } : getPingMessage(args)),
  },
  ECHO: { arity: 2, run: (_, [text]) => text },
  HELLO: { arity: -1, run: runHello },
  AUTH: {
    arity: -2,
    run: () => {
      throw new CallError(
        "ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?",
      );
    },
  },
  INFO: { arity: -1, run: (_, sections, server) => ({ report: server.report(sections) }) },
  TIME: {
    arity: 1,
    run: () => {
      const now = Date.now();
      return [String(Math.floor(now / 1000)), String((now % 1000) * 1000)];
    },
  },
  COMMAND: { arity: -1, run: runCommandCommand },
  CLIENT: { arity: -2, run: runClientCommand },
  CONFIG: { arity: -2, run: runConfig },
  SELECT: { arity: 2, run: runSelect },
  UNWATCH: {
    arity: 1,
    run: (session) => {
      session.watched = [];
      return OK;
    },
  },
  RESET: {
    arity: 1,
    run: (session) => {
      Object.assign(session, createSession(session.id, session.address), { since: session.since });
      return { status: "RESET" };
    },
  },
  QUIT: {
    arity: -1,
    run: (session) => {
      session.isOver = true;
      return OK;
    },
  },
};

const getPingMessage = (args: CommandArgs): string => {
  if (args.length !== 1) throw new CallError("ERR wrong number of arguments for 'ping' command");
  return args[0];
};
