import { CallError, OK } from "../reply.ts";
import type { Answer } from "./answer.ts";
import type { CommandArgs } from "./command-reader.ts";
import type { ServerInfo } from "./server-facts.ts";
import type { Session } from "./session.ts";

const describeClient = ({ id, address, since, name, version }: Session): string =>
  `id=${id} addr=${address} name=${name} age=${Math.floor((Date.now() - since) / 1000)} db=0 resp=${version}`;

const clientSubcommands: Readonly<
  Record<string, (session: Session, args: CommandArgs, server: ServerInfo) => Answer>
> = {
  ID: ({ id }) => id,
  INFO: (session) => ({ report: `${describeClient(session)}\n` }),
  LIST: (_, __, { sessions }) => ({
    report: [...sessions].map((one) => `${describeClient(one)}\n`).join(""),
  }),
  GETNAME: ({ name }) => (name === "" ? null : name),
  SETNAME: (session, [name = ""]) => {
    if (/[^!-~]/.test(name))
      throw new CallError(
        "ERR Client names cannot contain spaces, newlines or special characters.",
      );
    session.name = name;
    return OK;
  },
  /** The client's library and its version, which nobody asks for here. */
  SETINFO: () => OK,
};

/** CLIENT …: what clients ask and tell of themselves. */
export const runClientCommand = (
  session: Session,
  [part, ...args]: CommandArgs,
  server: ServerInfo,
): Answer => {
  const known = part.toUpperCase();
  if (!Object.hasOwn(clientSubcommands, known))
    throw new CallError(`ERR unknown subcommand '${part}'. Try CLIENT HELP.`);
  return clientSubcommands[known](session, args, server);
};
