// The store's reply to a Redis command, as plain JSON.
import { z } from "../../kit/fields.ts";

export type Reply =
  | null
  | string
  | number
  | readonly Reply[]
  /** A simple string, such as OK. */
  | { readonly status: string }
  | { readonly error: string }
  /** An integer that is too large for a JavaScript number. */
  | { readonly integer: string };

const isReply = (value: unknown): boolean => {
  if (value === null || typeof value === "string" || typeof value === "number") return true;
  if (Array.isArray(value)) return value.every(isReply);
  if (typeof value !== "object") return false;
  const entries = Object.entries(value);
  return (
    entries.length === 1 &&
    ["status", "error", "integer"].includes(entries[0][0]) &&
    typeof entries[0][1] === "string"
  );
};

export const reply: z.ZodType<Reply> = z.custom<Reply>(isReply, "expected a reply");

/** Maximum total characters in the replies to one request, so that they fit into a message. */
export const MAX_REPLIES_LENGTH = 4 * 2 ** 20;

export const OK: Reply = { status: "OK" };

/** A command failed without changing anything. The message is sent as the Redis error. */
export class CallError extends Error {
  override readonly name = "CallError";
}

export const syntaxError = (): CallError => new CallError("ERR syntax error");
