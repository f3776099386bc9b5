import { suggestion } from "../../../specs/language/nearest.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { requireSync } from "../../../specs/language/synchronous.ts";
import { formatScalar, formatUnknown } from "../schema/format.ts";
import type { Untyped } from "../schema/schema.ts";
import { isScalar, type MapSchema, type NetworkSchema, type Schema } from "../schema/schema.ts";
import { findTypeMismatch } from "../schema/type-check.ts";
import { canonicalize } from "../schema/values.ts";
import type { Variables } from "../schema/variables.ts";
import { createPlainSet } from "./collections.ts";
import {
  createCopyCounter,
  createPlainBag,
  createPlainChannels,
  createPlainSent,
} from "./networks.ts";
import type { PlainState } from "./plain-state.ts";
import { createPlainMap, createPlainRecord } from "./plain-state.ts";

/** The plain state that an initial state, in the form of `init`, stands for. `place` says in errors who gave it. */
export const buildState = (variables: Variables, initial: Untyped, place: string): PlainState =>
  buildRecord(
    Object.fromEntries(variables.map(({ name, schema }) => [name, schema])),
    initial,
    "",
    place,
  );

const buildValue = (schema: Schema, given: Untyped, path: string, place: string): unknown => {
  switch (schema.kind) {
    case "record":
    case "ghost":
      return buildRecord(schema.fields, given, path, place);
    case "map":
      return buildMap(schema, given, path, place);
    case "set":
      return withErrorPrefix(`${place}: ${path}`, () =>
        createPlainSet(schema, requireIterable(given)),
      );
    case "network":
      return withErrorPrefix(place, () => buildNetwork(schema, requireIterable(given, path), path));
    default:
      return buildElement(schema, given, path, place);
  }
};

const buildRecord = (
  fields: Readonly<Record<string, Schema>>,
  given: Untyped,
  path: string,
  place: string,
) => {
  const names = Object.keys(fields);
  const inside = path ? `${path}.` : "";
  const what = path ? `fields of ${path}` : "variables";
  if (typeof given !== "object" || given === null)
    throw new SpecError(
      `${place}: ${path || "the state"}: expected an object with ${names.join(", ")}, got ${formatUnknown(given)}.`,
    );
  requireSync(given, path ? `${place}: ${path}` : place);
  // A mapping may hand on a record of the state that has more fields, as it may to the compiled engine.
  const isLiteral = Object.getPrototypeOf(given) === Object.prototype;
  const unknown = isLiteral
    ? Object.keys(given).find((name) => !Object.hasOwn(fields, name))
    : undefined;
  if (unknown !== undefined)
    throw new SpecError(
      `${place}: unknown ${path ? "field" : "variable"} ${inside}${unknown}; ${suggestion(unknown, names, path ? "fields" : "variables")}`,
    );
  const missing = names.find((name) => !(name in given) || given[name] === undefined);
  if (missing !== undefined)
    throw new SpecError(
      `${place}: ${inside}${missing} is missing. Give all ${what}: ${names.join(", ")}.`,
    );
  return createPlainRecord(
    Object.fromEntries(
      names.map((name) => [name, buildValue(fields[name], given[name], `${inside}${name}`, place)]),
    ),
  );
};

/** One value for every key, or a function of the key. */
const buildMap = (
  { keys, values }: MapSchema,
  given: Untyped,
  path: string,
  place: string,
): unknown => {
  const held = keys.values.map((key) => {
    const value = typeof given === "function" ? given(key) : given;
    return buildValue(values, value, `${path}[${formatScalar(keys, key)}]`, place);
  });
  return createPlainMap(keys, held);
};

const buildNetwork = (
  schema: NetworkSchema,
  messages: Iterable<unknown>,
  path: string,
): unknown => {
  switch (schema.discipline) {
    case "sent":
      return createPlainSent(schema, messages, path);
    case "ordered":
      return createPlainChannels(schema, messages, path);
    case "unordered":
      return createPlainBag(schema, pairWithCopies(messages), path);
  }
};

const pairWithCopies = function* (messages: Untyped): Iterable<readonly [unknown, number]> {
  const copies = createCopyCounter(messages);
  for (const message of messages) yield [message, copies(message)];
};

const buildElement = (schema: Schema, given: unknown, path: string, place: string): unknown => {
  const found = findTypeMismatch(schema, given);
  if (found)
    throw new SpecError(
      `${place} gives ${path}${found.path} as ${found.found}, outside ${found.allowed}.`,
    );
  const value = canonicalize(schema, given);
  // A list belongs to one place of one state: two places must not hold the same array.
  return isScalar(schema) || schema.kind !== "list"
    ? value
    : Object.freeze([...(value as unknown[])]);
};

const requireIterable = (given: Untyped, name?: string): Iterable<unknown> => {
  if (typeof given?.[Symbol.iterator] === "function" && typeof given !== "string") return given;
  throw new SpecError(
    `${name === undefined ? "" : `${name}: `}expected a list of members, got ${formatUnknown(given)}.`,
  );
};

const withErrorPrefix = <T>(place: string, make: () => T): T => {
  try {
    return make();
  } catch (error) {
    if (error instanceof SpecError)
      throw new SpecError(`${place}: ${error.message}`, { cause: error });
    throw error;
  }
};
