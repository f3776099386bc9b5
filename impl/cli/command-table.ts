// How commands and their options are declared. The services' command line and the checker's share this.
import { type Command, InvalidArgumentError } from "commander";
import { flagName } from "../kit/flags.ts";
import type { FieldTypes } from "../kit/schema.ts";

/** A command of `quorate`. Its code is loaded only when it runs: help must be quick. */
export interface CommandRow<F> {
  /** As commander writes arguments: `[target...]`. */
  readonly usage: string;
  readonly description: string;
  readonly helpText: string;
  readonly options: OptionTable<F>;
  /** Loads the schema fields that also become flags. It runs only when this command is called. */
  readonly fields?: () => Promise<FieldTypes>;
  readonly load: () => Promise<(args: readonly string[], flags: F) => Promise<number>>;
}

/** Imports a user's module, which may be TypeScript. The program that installs the commands supplies it. */
export type LoadModule = (path: string, cwd: string) => Promise<Readonly<Record<string, unknown>>>;

/** One option: how it is written, what it does, and how its text becomes a value. */
export interface OptionRow<T> {
  readonly flags: string;
  readonly description: string;
  readonly parse?: (text: string, before: T | undefined) => NonNullable<T>;
}

/** The options of a command. One without a row does not compile. */
export type OptionTable<F> = { readonly [K in keyof F]-?: OptionRow<F[K]> };

export const positiveNumberParser =
  (noun: string) =>
  (text: string): number => {
    const value = Number(text.replaceAll("_", ""));
    if (!(value > 0) || !Number.isFinite(value))
      throw new InvalidArgumentError(`Expected ${noun}.`);
    return value;
  };

export const positiveIntegerParser =
  (noun: string) =>
  (text: string): number => {
    const value = positiveNumberParser(noun)(text);
    if (!Number.isInteger(value)) throw new InvalidArgumentError(`Expected ${noun}.`);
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

const addOption = <T>(
  command: Command,
  { flags, description, parse }: OptionRow<T>,
): Command =>
  parse === undefined
    ? command.option(flags, description)
    : command.option<T | undefined>(flags, description, parse);

/** Adds a flag for each field of a schema. `valuesOf` parses what the user gives. */
export const addFields = (command: Command, fields: FieldTypes): Command => {
  for (const [field, type] of Object.entries(fields)) {
    const { success, data } = type.safeParse(undefined);
    const description = type.description ?? "";
    const help =
      success && data !== undefined ? `${description} (default: ${formatDefault(data)})`.trim() : description;
    command.option(`${flagName(field)} <value>`, help);
  }
  return command;
};

const formatDefault = (value: unknown): string =>
  typeof value === "object" && !Array.isArray(value) ? JSON.stringify(value) : String(value);
