import type { Protocol } from "./protocol.ts";
import type { Schema } from "./schema.ts";

type AnyProtocol = Protocol<Schema, unknown>;

/** What a module exports that was made by `protocol`. */
export const findProtocols = (module: object): readonly AnyProtocol[] => [
  ...new Set(Object.values(module).filter(isProtocol)),
];

const isProtocol = (value: unknown): value is AnyProtocol => {
  const { schema, receive, early, initial } = (value ?? {}) as Partial<AnyProtocol>;
  return (
    [schema, receive, early].every((part) => typeof part === "object") &&
    typeof initial === "function"
  );
};
