// Exchanging ids of symmetric domains for one another, in a plain state.
import { usesDomain } from "../definition/mentions.ts";
import { getMessageSchema } from "../definition/message-schema.ts";
import type { Untyped } from "../definition/model.ts";
import type { MapSchema, NetworkSchema, Schema } from "../definition/schema.ts";
import type { Variables } from "../definition/variables.ts";
import {
  createPlainBag,
  createPlainChannels,
  createPlainSent,
  createPlainSet,
} from "../semantics/collections.ts";
import type { PlainState } from "../semantics/plain.ts";
import { createPlainMap } from "../semantics/plain-map.ts";
import { createPlainRecord } from "../semantics/plain-record.ts";
import { canonicalize } from "../semantics/values.ts";
import type { Permutation } from "./permutation.ts";
import { permuteValue } from "./permuted-value.ts";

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
