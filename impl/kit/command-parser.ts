// Validates a client's command. A schema can run a program's own functions, such as refinements and
// transforms, and whatever those do must cost only that one request.
import { z } from "zod";
import {
  compiledUnionOf,
  type FieldTypes,
  formatIssues,
  type Tagged,
  unionOf,
  type Variants,
} from "./schema.ts";
import { requireSync } from "./synchronous.ts";

/** Returns the schema's output, or the reason why the command is invalid. It never throws. */
export type CommandParser = (command: Tagged) => Tagged | string;

/** Each simulated run has its own core, and compiling a parser costs as much as many steps. */
const parsers = new WeakMap<Variants, CommandParser>();

export const createCommandParser = (commands: Variants): CommandParser => {
  const parser = parsers.get(commands) ?? compileParser(commands);
  parsers.set(commands, parser);
  return parser;
};

const compileParser = (commands: Variants): CommandParser => {
  const compiled = compiledUnionOf(commands);
  const custom = new Map(
    Object.entries(commands)
      .filter(([, fields]) => hasCustomCode(fields))
      .map(([type, fields]) => [type, unionOf({ [type]: fields })]),
  );
  return (command) => {
    try {
      const type = custom.get(command.type);
      if (type !== undefined) return parseCustom(type, command);
      const { data, error } = compiled.safeParse(command);
      return error === undefined ? data : formatIssues(error, command);
    } catch (error) {
      return describeThrow(`the validation of ${findThrowingField(commands, command)}`, error);
    }
  };
};

/** `safeParse` drops the promise of an async refinement, whose rejection would end the process. */
const runSchema = (type: z.ZodType, value: unknown): z.core.ParsePayload =>
  requireSync(
    type._zod.run({ value, issues: [] }, { async: true }),
    "a refinement or transform",
  ) as z.core.ParsePayload;

const parseCustom = (type: z.ZodType, command: Tagged): Tagged | string => {
  const { value, issues } = runSchema(type, command);
  if (issues.length === 0) return value as Tagged;
  const complete = issues.map((issue) => z.core.util.finalizeIssue(issue, undefined, z.config()));
  return toWellFormed(formatIssues(new z.ZodError(complete), command));
};

const findThrowingField = (commands: Variants, command: Tagged): string => {
  for (const [name, type] of Object.entries(commands[command.type] ?? {}))
    try {
      runSchema(type, Reflect.get(command, name));
    } catch {
      return name;
    }
  return command.type;
};

/** Returns the value that a field has when it is omitted, or undefined if it is required. */
export const parseOmitted = (type: z.ZodType): { readonly value: unknown } | undefined => {
  try {
    const result = runSchema(type, undefined);
    return result.issues.length === 0 ? result : undefined;
  } catch {
    return undefined;
  }
};

const MAX_ERROR_LENGTH = 500;

/** Says that a program's callback threw, in text that can be sent to a client. */
export const describeThrow = (callback: string, error: unknown): string =>
  toWellFormed(
    `${callback} threw: ${error instanceof Error ? error.message : String(error)}`.slice(
      0,
      MAX_ERROR_LENGTH,
    ),
  );

/** Replaces halves of surrogate pairs, which cannot be sent. */
export const toWellFormed = (text: string): string => Buffer.from(text).toString();

const customFields = new WeakMap<FieldTypes, boolean>();

/** Whether validating these fields may run a function of the program. */
export const hasCustomCode = (fields: FieldTypes): boolean => {
  if (!customFields.has(fields)) customFields.set(fields, findCustomCode(fields));
  return customFields.get(fields) as boolean;
};

const CUSTOM_KINDS: readonly unknown[] = ["custom", "transform", "pipe", "lazy", "overwrite"];

const findCustomCode = (fields: FieldTypes): boolean => {
  // A set also visits what is added during the loop, and ends the cycles of recursive types.
  const parts = new Set<unknown>(Object.values(fields));
  for (const part of parts) {
    if (typeof part !== "object" || part === null) continue;
    const definition = (part as Partial<z.ZodType>)._zod?.def ?? part;
    for (const name of Object.keys(definition)) {
      // Reading a default would call its function.
      const value: unknown = name === "defaultValue" ? undefined : Reflect.get(definition, name);
      if ((name === "type" || name === "check") && CUSTOM_KINDS.includes(value)) return true;
      parts.add(value);
    }
  }
  return false;
};
