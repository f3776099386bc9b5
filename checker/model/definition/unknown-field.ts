import type { Untyped } from "./model.ts";
import type { NetworkSchema } from "./schema.ts";

/** The first field of a query that no message of its type has; `type` when there is no such type. */
export const findUnknownField = (
  shapes: NetworkSchema["shapes"],
  query: Untyped,
): string | undefined => {
  if (!Object.hasOwn(shapes, query.type as string)) return "type";
  const fields = shapes[query.type as string];
  for (const name in query)
    if (name !== "type" && query[name] !== undefined && !Object.hasOwn(fields, name)) return name;
  return undefined;
};

/** What keeps a value from being a message: its `type`, or the first field that it lacks. Whether the fields fit is another matter. */
export const findMissingField = (
  shapes: NetworkSchema["shapes"],
  value: unknown,
): string | undefined => {
  const message = Object(value);
  if (!Object.hasOwn(shapes, message.type)) return "type";
  return Object.keys(shapes[message.type]).find((name) => message[name] === undefined);
};
