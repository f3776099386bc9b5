import { type Arguments, getParameterSchema, type ModelAction } from "../definition/model.ts";
import { indexInDomain } from "../schema/domain-index.ts";
import {
  getMessageSchema,
  isScalar,
  type MapSchema,
  type NetworkSchema,
  type ScalarSchema,
  type Schema,
  type Untyped,
  usesDomain,
} from "../schema/schema.ts";
import { canonicalize, normalize } from "../schema/values.ts";
import type { Variables } from "../schema/variables.ts";
import { createPlainSet } from "../state/collections.ts";
import { createPlainBag, createPlainChannels, createPlainSent } from "../state/networks.ts";
import { createPlainMap, createPlainRecord, type PlainState } from "../state/plain-state.ts";
import type { Permutation } from "./permutation.ts";

// Exchanging ids of symmetric domains for one another, in a value as it stands in plain states.

/** The value with its ids exchanged. */
export const permuteValue = (schema: Schema, value: Untyped, permutation: Permutation): Untyped => {
  if (isScalar(schema)) return permuteScalar(schema, value, permutation);
  switch (schema.kind) {
    case "tuple":
      return schema.items.map((item, i) => permuteValue(item, value[i], permutation));
    case "list":
      return Array.from(value, (element) => permuteValue(schema.of, element, permutation));
    case "record":
    case "ghost":
      return permuteFields(schema.fields, value, permutation);
    case "variants":
      return { type: value.type, ...permuteFields(schema.shapes[value.type], value, permutation) };
    default:
      throw new Error(`internal error: a ${schema.kind} is no value.`);
  }
};

const permuteScalar = (schema: ScalarSchema, value: Untyped, permutation: Permutation): Untyped => {
  const images = permutation.get(schema);
  if (images) return schema.values[images[indexInDomain(schema, value)]];
  if (schema.of === undefined || value === null) return value;
  if (schema.kind === "optional") return permuteValue(schema.of, value, permutation);
  const of = schema.of as ScalarSchema;
  const members = Array.from(value, (member) => permuteScalar(of, member, permutation));
  return members.sort((one, other) => indexInDomain(of, one) - indexInDomain(of, other));
};

const permuteFields = (
  fields: Readonly<Record<string, Schema>>,
  value: Untyped,
  permutation: Permutation,
): Untyped =>
  Object.fromEntries(
    Object.keys(fields).map((name) => [name, permuteValue(fields[name], value[name], permutation)]),
  );

// Exchanging ids of symmetric domains for one another, in a plain state.

/** The state with its ids exchanged, and canonical again. Parts that can hold none of them are the same objects. */
export const permuteState = (
  variables: Variables,
  state: PlainState,
  permutation: Permutation,
): PlainState =>
  createPlainRecord(
    Object.fromEntries(
      variables.map(({ name, schema }) => [name, permutePart(schema, state[name], permutation)]),
    ),
  );

const permutePart = (schema: Schema, part: Untyped, permutation: Permutation): unknown => {
  if (![...permutation.keys()].some((domain) => usesDomain(schema, domain))) return part;
  switch (schema.kind) {
    case "record":
    case "ghost":
      return createPlainRecord(
        Object.fromEntries(
          Object.entries(schema.fields).map(([name, field]) => [
            name,
            permutePart(field, part[name], permutation),
          ]),
        ),
      );
    case "map":
      return permuteMap(schema, part, permutation);
    case "set":
      return createPlainSet(
        schema,
        Array.from(part, (member) => permuteValue(schema.of, member, permutation)),
      );
    case "network":
      return permuteNetwork(schema, part, permutation);
    case "list":
      // A list that is a variable has an array of its own, not an interned one.
      return Object.freeze([
        ...(canonicalize(schema, permuteValue(schema, part, permutation)) as unknown[]),
      ]);
    default:
      return canonicalize(schema, permuteValue(schema, part, permutation));
  }
};

const permuteMap = (
  { keys, values }: MapSchema,
  part: Untyped,
  permutation: Permutation,
): unknown => {
  const images = permutation.get(keys);
  const parts: unknown[] = [];
  keys.values.forEach((key, i) => {
    parts[images?.[i] ?? i] = permutePart(values, part[key as PropertyKey], permutation);
  });
  return createPlainMap(keys, parts);
};

const permuteNetwork = (
  schema: NetworkSchema,
  network: Untyped,
  permutation: Permutation,
): unknown => {
  const of = getMessageSchema(schema);
  const image = (message: unknown) => permuteValue(of, message, permutation);
  const { name } = network.holding;
  switch (schema.discipline) {
    case "sent":
      return createPlainSent(schema, Array.from(network, image), name);
    case "ordered":
      return createPlainChannels(schema, Array.from(network, image), name);
    case "unordered":
      return createPlainBag(
        schema,
        Array.from(
          network.entries(),
          ([message, copies]: [unknown, number]) => [image(message), copies] as const,
        ),
        name,
      );
  }
};

/** The arguments of an action with their ids exchanged, interned like any others. */
export const permuteArguments = (
  { parameters }: ModelAction,
  args: Arguments,
  permutation: Permutation,
): Arguments =>
  Object.fromEntries(
    parameters.map(({ name, source }) => {
      const schema = getParameterSchema(source);
      return [name, normalize(schema, permuteValue(schema, args[name], permutation))];
    }),
  );
