// What asks a protocol's nodes: a method for each of its commands, typed by the declaration.
import type { z } from "zod";
import type { Refused } from "./core-of.ts";
import type { FieldTypes, Schema, Union } from "./schema.ts";

/** Fields as a caller gives them: those with a default may be left out. */
export type Given<F extends FieldTypes> = {
  readonly [K in keyof F as undefined extends z.input<F[K]> ? never : K]: z.input<F[K]>;
} & {
  readonly [K in keyof F as undefined extends z.input<F[K]> ? K : never]?:
    | z.input<F[K]>
    | undefined;
};

type ClientSchema = Pick<Schema, "commands" | "results">;
type CallResult<W extends ClientSchema> = Promise<Union<W["results"]> | Refused>;

/** `put({ key, value })`. Rejects with `RequestFailed` when there is no answer; its `outcome` says whether it may have happened. */
export type Calls<W extends ClientSchema> = CommandMethods<W> &
  (W extends { readonly beside: infer B extends ClientSchema } ? CommandMethods<B> : unknown);

type CommandMethods<W extends ClientSchema> = {
  readonly [T in keyof W["commands"]]: Record<never, never> extends Given<W["commands"][T]>
    ? (command?: Given<W["commands"][T]>) => CallResult<W>
    : (command: Given<W["commands"][T]>) => CallResult<W>;
};

/** A spread with a new field after it would make a hidden class for each command. */
const withType = (type: string, fields: object): { readonly type: string } =>
  Object.assign({ type }, fields, { type });

export const createCalls = <W extends ClientSchema>(
  { schema }: { readonly schema: W },
  request: (command: { readonly type: string }) => Promise<unknown>,
): Calls<W> => {
  const calls = Object.keys(schema.commands).map((type) => [
    type,
    (fields: object = {}) => request(withType(type, fields)),
  ]);
  return Object.fromEntries(calls) as Calls<W>;
};
