// Declares commands and their options as tables. The checker's command line uses these types too.
//
// This folder holds the commands that run and query services. `checker/cli/service-commands.ts`
// installs them. Declarations are kept apart from the code that runs, so `--help` loads little:
// - `node-commands.ts`, `kv-commands.ts` and `query-command.ts` declare commands, and the
// `*-options.ts` files declare their flags.
// - `kit-protocols.ts` lists the protocols for `quorate run` and `quorate ask`, and
// `kit-commands.ts` derives their flags from their schemas.
// - `run-*.ts`, `*-client.ts` and `status.ts` do the work. Nodes start through `serve.ts`, and
// clients share `request.ts`.
import { type Command, InvalidArgumentError } from "commander";
import { flagName } from "../kit/flags.ts";
import type { FieldTypes } from "../kit/schema.ts";

/** A command of `quorate`. Its code is loaded only when it runs, to keep `--help` fast. */
export interface CommandRow<F> {
  /** The name and the arguments in commander's syntax, such as `get <key>`. */
  readonly usage: string;
  readonly description: string;
  /** Printed after the list of options. */
  readonly helpText: string;
  readonly options: OptionTable<F>;
  /** Loads the schema fields that also become flags. It runs only when this command is called. */
  readonly fields?: () => Promise<FieldTypes>;
  /** Loads the handler, which resolves with the exit status. */
  readonly load: () => Promise<(args: readonly string[], flags: F) => Promise<number>>;
}

/**
 * Imports a user's module, which may be TypeScript. The program that installs the commands supplies
 * it.
 */
export type LoadModule = (path: string, cwd: string) => Promise<Readonly<Record<string, unknown>>>;

/** One option: its syntax, its help text and the parser of its value. */
export interface OptionRow<T> {
  readonly flags: string;
  readonly description: string;
  /** For a switch: the help text of its `--no-…` form, if it has one. */
  readonly negation?: string;
  readonly parse?: (text: string, before: T | undefined) => NonNullable<T>;
}

/** The options of a command. The type requires a row for every flag in `F`. */
export type OptionTable<F> = { readonly [K in keyof F]-?: OptionRow<F[K]> };

/** Creates a parser for numbers above 0. `expected` describes a valid value in the error. */
export const positiveNumberParser =
  (expected: string) =>
  (text: string): number => {
    const value = Number(text.replaceAll("_", ""));
    if (!(value > 0) || !Number.isFinite(value))
      throw new InvalidArgumentError(`Expected ${expected}.`);
    return value;
  };

/** Like `positiveNumberParser`, but also rejects fractions. */
export const positiveIntegerParser =
  (expected: string) =>
  (text: string): number => {
    const value = positiveNumberParser(expected)(text);
    if (!Number.isInteger(value)) throw new InvalidArgumentError(`Expected ${expected}.`);
    return value;
  };

/** Options of every command. */
export interface CommonFlags {
  readonly stack?: true;
}

export const commonOptions: OptionTable<CommonFlags> = {
  stack: { flags: "--stack", description: "print the stack trace of an error" },
};

export const addOptions = <F>(command: Command, table: OptionTable<F>): Command => {
  for (const name of Object.keys(table) as (keyof F)[]) addOption(command, table[name]);
  return command;
};

const addOption = <T>(command: Command, row: OptionRow<T>): void => {
  const { flags, description, negation, parse } = row;
  if (parse === undefined) command.option(flags, description);
  else command.option<T | undefined>(flags, description, parse);
  if (negation !== undefined) command.option(flags.replace("--", "--no-"), negation);
};

/** Adds a flag for each field of a schema. `parseFlags` parses the values later. */
export const addFields = (command: Command, fields: FieldTypes): Command => {
  for (const [field, type] of Object.entries(fields)) {
    const { success, data } = type.safeParse(undefined);
    const description = type.description ?? "";
    const help =
      success && data !== undefined && formatDefault(data) !== ""
        ? `${description} (default: ${formatDefault(data)})`.trim()
        : description;
    // A boolean needs no value: `--force` means `--force true`.
    const isSwitch = type.safeParse(true).success && !type.safeParse("true").success;
    if (isSwitch) command.option(`${flagName(field)} [value]`, help);
    else command.option(`${flagName(field)} <value>`, help);
  }
  return command;
};

const formatDefault = (value: unknown): string =>
  typeof value === "object" && !Array.isArray(value) ? JSON.stringify(value) : String(value);
