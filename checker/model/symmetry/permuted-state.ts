// Exchanging ids of symmetric domains for one another, in a plain state.
import { mentions } from "../definition/mentions.ts";
import { messageSchema } from "../definition/message-schema.ts";
import type { Loose } from "../definition/model.ts";
import type { MapSchema, NetworkSchema, Schema } from "../definition/schema.ts";
import type { Variables } from "../definition/variables.ts";
import { plainBag, plainChannels, plainSent, plainSet } from "../semantics/collections.ts";
import type { PlainState } from "../semantics/plain.ts";
import { plainMap } from "../semantics/plain-map.ts";
import { plainRecord } from "../semantics/plain-record.ts";
import { canonical } from "../semantics/values.ts";
import type { Permutation } from "./permutation.ts";
import { permutedValue } from "./permuted-value.ts";

/** The state with its ids exchanged, and canonical again. Parts that can hold none of them are the same objects. */
export const permuted = (
  variables: Variables,
  state: PlainState,
  permutation: Permutation,
): PlainState =>
  plainRecord(
    Object.fromEntries(
      variables.map(({ name, schema }) => [name, permutedPart(schema, state[name], permutation)]),
    ),
  );

const permutedPart = (schema: Schema, part: Loose, permutation: Permutation): unknown => {
  if (![...permutation.keys()].some((domain) => mentions(schema, domain))) return part;
  switch (schema.kind) {
    case "record":
    case "ghost":
      return plainRecord(
        Object.fromEntries(
          Object.entries(schema.fields).map(([name, field]) => [
            name,
            permutedPart(field, part[name], permutation),
          ]),
        ),
      );
    case "map":
      return permutedMap(schema, part, permutation);
    case "set":
      return plainSet(
        schema,
        Array.from(part, (member) => permutedValue(schema.of, member, permutation)),
      );
    case "network":
      return permutedNetwork(schema, part, permutation);
    case "list":
      // A list that is a variable has an array of its own, not an interned one.
      return Object.freeze([
        ...(canonical(schema, permutedValue(schema, part, permutation)) as unknown[]),
      ]);
    default:
      return canonical(schema, permutedValue(schema, part, permutation));
  }
};

const permutedMap = (
  { keys, values }: MapSchema,
  part: Loose,
  permutation: Permutation,
): unknown => {
  const images = permutation.get(keys);
  const parts: unknown[] = [];
  keys.values.forEach((key, i) => {
    parts[images?.[i] ?? i] = permutedPart(values, part[key as PropertyKey], permutation);
  });
  return plainMap(keys, parts);
};

const permutedNetwork = (
  schema: NetworkSchema,
  network: Loose,
  permutation: Permutation,
): unknown => {
  const of = messageSchema(schema);
  const image = (message: unknown) => permutedValue(of, message, permutation);
  const { name } = network.holding;
  switch (schema.discipline) {
    case "sent":
      return plainSent(schema, Array.from(network, image), name);
    case "ordered":
      return plainChannels(schema, Array.from(network, image), name);
    case "unordered":
      return plainBag(
        schema,
        Array.from(
          network.entries(),
          ([message, copies]: [unknown, number]) => [image(message), copies] as const,
        ),
        name,
      );
  }
};
