import { CallError, syntaxError } from "../reply.ts";
import type { Answer } from "./answer.ts";
import type { CommandArgs } from "./command-reader.ts";
import type { ServerInfo } from "./server-facts.ts";
import type { Session } from "./session.ts";

/** HELLO [2|3 [AUTH user password] [SETNAME name]]: chooses the version of the protocol. */
export const runHello = (
  session: Session,
  [version, ...options]: CommandArgs,
  { versions }: ServerInfo,
): Answer => {
  if (version !== undefined && !/^-?\d+$/.test(version))
    throw new CallError("ERR Protocol version is not an integer or out of range");
  if (version !== undefined && version !== "2" && version !== "3")
    throw new CallError("NOPROTO unsupported protocol version");
  let name: string | undefined;
  for (let at = 0; at < options.length; ) {
    const option = options[at].toUpperCase();
    if (option === "SETNAME" && at + 1 < options.length) {
      name = options[at + 1];
      at += 2;
      // There are no passwords: the default user may do everything with any.
    } else if (option === "AUTH" && at + 2 < options.length && options[at + 1] === "default")
      at += 3;
    else if (option === "AUTH" && at + 2 < options.length)
      throw new CallError("WRONGPASS invalid username-password pair or user is disabled.");
    else throw syntaxError();
  }
  if (name !== undefined) session.name = name;
  if (version !== undefined) session.version = version === "3" ? 3 : 2;
  return {
    map: [
      ["server", "quorate"],
      ["version", versions.redis],
      ["proto", session.version],
      ["id", session.id],
      ["mode", "standalone"],
      ["role", "master"],
      ["modules", []],
    ],
  };
};
