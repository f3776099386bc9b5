// Finds the system in a file that `quorate run` or `quorate ask` is given, and derives the flags of
// its requests.
import { z } from "zod";
import { SpecError } from "../../specs/language/spec-error.ts";
import {
  findSystem,
  type Named,
  type SystemDefinition,
  type Untyped,
} from "../../specs/language/system/definition.ts";
import { isOpaque } from "../../specs/language/system/opaque.ts";
import { flagName } from "../kit/flags.ts";
import type { FieldTypes } from "../kit/schema.ts";
import { connectToSystem } from "../system/system-client.ts";
import { createSystemProtocol, type SystemProtocol } from "../system/system-protocol.ts";
import type { Service } from "./kit-commands.ts";
import { askOptions } from "./node-options.ts";

/** The file may also export `names` and `outside`, which are the options of `start`. */
export const readSystemFile = (
  path: string,
  module: Named,
  exportName: string | undefined,
): { protocol(): SystemProtocol; service(): Service } => {
  const system = chooseSystem(path, module, exportName);
  return {
    protocol: () => {
      try {
        return createSystemProtocol(system, { names: module.names, outside: module.outside });
      } catch (error) {
        throw error instanceof RangeError ? new SpecError(error.message) : error;
      }
    },
    service: () => createSystemService(system),
  };
};

const chooseSystem = (path: string, module: Named, exportName?: string): SystemDefinition => {
  const read = (value: Untyped) => findSystem(value?.kind === "instance" ? value.spec : value);
  // If a module's only export is the default, it is that value.
  const exports = read(module) ? { default: module } : module;
  const names = Object.keys(exports).filter((name) => read(exports[name]) !== undefined);
  const chosen = names.filter((name) => name === (exportName ?? name));
  const systems = [...new Set(chosen.map((name) => read(exports[name])))];
  if (systems.length === 1) return systems[0] as SystemDefinition;
  if (names.length === 0)
    throw new SpecError(
      `${path} exports no system and no protocol; export one, as in: export const three = instance(lock, { clients: 3 })`,
    );
  const problem = exportName === undefined ? "several systems" : `no system called ${exportName}`;
  throw new SpecError(
    `${path} exports ${problem}; name one of ${names.map((name) => `${path}#${name}`).join(", ")}`,
  );
};

/** An argument that is named like one of these gets the flag `--arg-NAME`. */
const OWN_FLAGS = [
  ...Object.values(askOptions).map(({ flags }) => flags.split(" ")[0]),
  "--machine",
  "--help",
];

const toFieldName = (argument: string): string =>
  OWN_FLAGS.includes(flagName(argument)) || flagName(argument).startsWith("--no-")
    ? `arg${argument[0].toUpperCase()}${argument.slice(1)}`
    : argument;

const createSystemService = (system: SystemDefinition): Service => {
  // Two kinds of node may have a request of the same name.
  const requests = new Map<string, Named>();
  for (const kind of system.kinds)
    for (const [name, { args }] of Object.entries(kind.requests))
      requests.set(name, { ...requests.get(name), ...args });
  const mapRequests = <T>(convert: (args: Named, name: string) => T): Record<string, T> =>
    Object.fromEntries([...requests].map(([name, args]) => [name, convert(args, name)]));
  return {
    name: system.name,
    commands: mapRequests(toFields),
    connect: (options) => {
      const { commands, close } = connectToSystem(system, options) as Untyped;
      const methods = mapRequests((args, name) => (fields: Named) => {
        const given = Object.keys(args).map((one) => [one, fields[toFieldName(one)]]);
        return commands[name](Object.fromEntries(given));
      });
      // The command calls a request with its fields, and closes the connection without any.
      const closeOrAsk = (fields?: Named) => (fields ? methods.close(fields) : close());
      return { ...methods, close: closeOrAsk } as ReturnType<Service["connect"]>;
    },
  };
};

const toFields = (args: Named): FieldTypes =>
  Object.fromEntries(Object.entries(args).map(([name, type]) => [toFieldName(name), toFlag(type)]));

/** A flag only turns its text into JSON. The node then decides whether that is a valid argument. */
const toFlag = (type: Untyped): z.ZodType => {
  if (type.kind === "optional") return toFlag(type.of).nullable();
  if (type.kind === "boolean") return z.boolean();
  if (type.kind === "range") return z.number();
  if (isOpaque(type))
    return z.string().transform((text) => (/^[[{"]/.test(text) ? parseIfJson(text) : text));
  return type.kind === "ids" || type.kind === "oneOf"
    ? z.string()
    : z.string().transform(parseIfJson);
};

const parseIfJson = (text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
};
