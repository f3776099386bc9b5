import { CallError, OK } from "../reply.ts";
import type { Answer } from "./answer.ts";
import type { Words } from "./command-reader.ts";
import type { ServerFacts } from "./server-facts.ts";
import type { Session } from "./session.ts";

const described = ({ id, address, since, name, version }: Session): string =>
  `id=${id} addr=${address} name=${name} age=${Math.floor((Date.now() - since) / 1000)} db=0 resp=${version}`;

const parts: Readonly<
  Record<string, (session: Session, args: Words, server: ServerFacts) => Answer>
> = {
  ID: ({ id }) => id,
  INFO: (session) => ({ report: `${described(session)}\n` }),
  LIST: (_, __, { sessions }) => ({
    report: [...sessions].map((one) => `${described(one)}\n`).join(""),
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
export const clientCall = (
  session: Session,
  [part, ...args]: Words,
  server: ServerFacts,
): Answer => {
  const known = part.toUpperCase();
  if (!Object.hasOwn(parts, known))
    throw new CallError(`ERR unknown subcommand '${part}'. Try CLIENT HELP.`);
  return parts[known](session, args, server);
};
