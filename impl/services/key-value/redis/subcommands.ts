// Redis checks the name and the number of arguments of a subcommand before it queues it, so a mistake aborts a transaction.
import { checkArity } from "../perform.ts";
import type { CommandArgs } from "./command-reader.ts";

/** The number of words of each subcommand, including both names. A negative number is a minimum. */
const ARITIES: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  CLIENT: { ID: 2, INFO: 2, LIST: -2, GETNAME: 2, SETNAME: 3, SETINFO: 4 },
  COMMAND: { INFO: -2, COUNT: 2, LIST: -2, DOCS: -2, GETKEYS: -3 },
  CONFIG: { GET: -3 },
};

/** Returns the error for an unknown subcommand or a wrong number of arguments. `name` is the command's name in capitals. */
export const checkSubcommand = (name: string, words: CommandArgs): string | undefined => {
  if (!Object.hasOwn(ARITIES, name) || words.length < 2) return undefined;
  const subcommand = words[1].toUpperCase();
  if (Object.hasOwn(ARITIES[name], subcommand))
    return checkArity([`${name}|${subcommand}`, ...words.slice(1)], ARITIES[name][subcommand]);
  if (name === "CONFIG") return `ERR CONFIG ${subcommand} is not supported: only CONFIG GET is`;
  return `ERR unknown subcommand '${words[1]}'. Try ${name} HELP.`;
};
