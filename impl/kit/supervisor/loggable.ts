// A client's input has crossed the wire, so it can be logged and sent. What a schema or `admit` has
// made of it may not be: a `Date`, for example, would stop the node that tries to write it. And
// `-0` or an undefined field would reach only this node's replica, because encoding changes them.
import { EncodeError, pack, unpack } from "../../runtime/msgpack.ts";
import { isDeepEqual } from "../../runtime/plain-data.ts";
import { DEFAULT_LIMITS } from "../../runtime/tcp/limits.ts";
import { MAX_DEPTH } from "../../runtime/tcp/payload.ts";
import type { Tagged } from "../schema.ts";
import { isJson } from "../values.ts";

/** Leaves room for defaults, and for the form of an earlier version. */
const MAX_CHANGED_BYTES = 2.5 * DEFAULT_LIMITS.requestBytes;
const MAX_FIELD_DEPTH = 2 * MAX_DEPTH.request;

/** Returns a command that was derived from `input` as peers will get it, or why it cannot be logged. */
export const toLoggable = (command: Tagged, input: Tagged): Tagged | string => {
  let isChanged = false;
  let bytes = 0;
  for (const name in command) {
    const value: unknown = command[name as keyof Tagged];
    isChanged ||= value === undefined || Object.is(value, -0);
    if (value === undefined || typeof value === "boolean" || Number.isFinite(value)) continue;
    if (isDeepEqual(value, input[name as keyof Tagged])) continue;
    isChanged ||= typeof value === "object" && !isJson(value);
    try {
      bytes += pack(value, MAX_FIELD_DEPTH).length;
    } catch (error) {
      if (!(error instanceof EncodeError)) throw error;
      return `${name}${error.where} ${error.message} after validation, but a command must be plain JSON to be logged. Convert it in \`apply\` instead.`;
    }
    if (bytes > MAX_CHANGED_BYTES)
      return `${name}: the command has ${bytes} bytes after validation, but the limit is ${MAX_CHANGED_BYTES}`;
  }
  if (!isChanged) return command;
  return unpack(pack(command, MAX_FIELD_DEPTH + 1), MAX_FIELD_DEPTH + 1) as Tagged;
};
