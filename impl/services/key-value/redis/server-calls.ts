// Commands that the server answers by itself, without the store.
import { type Call, keysOf } from "../call.ts";
import { globOf } from "../glob.ts";
import { callNames, callOf } from "../perform.ts";
import { CallError, OK } from "../reply.ts";
import type { Answer } from "./answer.ts";
import { clientCall } from "./client-call.ts";
import type { Words } from "./command-reader.ts";
import { hello } from "./hello.ts";
import type { ServerFacts } from "./server-facts.ts";
import { newSession, type Session } from "./session.ts";

interface ServerCall {
  readonly arity: number;
  readonly run: (session: Session, args: Words, server: ServerFacts) => Answer;
}

const unknownPart = (command: string, part: string): CallError =>
  new CallError(`ERR unknown subcommand '${part}'. Try ${command} HELP.`);

/** As Redis describes commands: name, number of words, flags, where keys stand, and four lists that are empty here. */
const described = (name: string): Answer => {
  const call = callOf(name);
  const known = serverCalls[name.toUpperCase()];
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

const allNames = (): string[] => [...callNames, ...Object.keys(serverCalls)];

const command: ServerCall["run"] = (_, [part = "", ...rest]) => {
  const parts: Readonly<Record<string, () => Answer>> = {
    "": () => allNames().map(described),
    INFO: () => (rest.length === 0 ? allNames() : rest).map(described),
    COUNT: () => allNames().length,
    LIST: () => allNames().map((name) => name.toLowerCase()),
    DOCS: () => ({ map: [] }),
    GETKEYS: () => {
      const keys = rest.length === 0 ? [] : keysOf(callOf(rest[0]) ?? ({} as Call), rest);
      if (keys === undefined || keys.length === 0)
        throw new CallError("ERR The command has no key arguments");
      return keys;
    },
  };
  const known = part.toUpperCase();
  if (!Object.hasOwn(parts, known)) throw unknownPart("COMMAND", part);
  return parts[known]();
};

const config: ServerCall["run"] = (_, [part, ...patterns], { settings }) => {
  if (part.toUpperCase() !== "GET")
    throw new CallError(`ERR CONFIG ${part.toUpperCase()} is not supported: only CONFIG GET is`);
  const isWanted = patterns.map((pattern) => globOf(pattern.toLowerCase()));
  return {
    map: Object.entries(settings).filter(([name]) => isWanted.some((wants) => wants(name))),
  };
};

const select: ServerCall["run"] = (_, [index]) => {
  if (!/^-?\d+$/.test(index)) throw new CallError("ERR value is not an integer or out of range");
  if (Number(index) !== 0) throw new CallError("ERR DB index is out of range");
  return OK;
};

export const serverCalls: Readonly<Record<string, ServerCall>> = {
  PING: { arity: -1, run: (_, args) => (args.length === 0 ? { status: "PONG" } : only(args)) },
  ECHO: { arity: 2, run: (_, [text]) => text },
  HELLO: { arity: -1, run: hello },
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
  COMMAND: { arity: -1, run: command },
  CLIENT: { arity: -2, run: clientCall },
  CONFIG: { arity: -2, run: config },
  SELECT: { arity: 2, run: select },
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
      Object.assign(session, newSession(session.id, session.address), { since: session.since });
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

const only = (args: Words): string => {
  if (args.length !== 1) throw new CallError("ERR wrong number of arguments for 'ping' command");
  return args[0];
};
