// A state with ids exchanged, as a text: two are the same exactly when the states are. No such state is built.

import { indexInDomain } from "../schema/domain-index.ts";
import type { Untyped } from "../schema/schema.ts";
import { isScalar, type NetworkSchema, type ScalarSchema, type Schema } from "../schema/schema.ts";
import type { Variables } from "../schema/variables.ts";
import type { PlainState } from "../state/plain-state.ts";
import type { Permutation } from "./permutation.ts";
import { memoizeByPermutation } from "./permutation.ts";

export const getPermutedKey = (
  variables: Variables,
  state: PlainState,
  permutation: Permutation,
): string => {
  let text = "";
  for (const { name, schema } of variables)
    text += getPermutedValueKey(schema, state[name], permutation);
  return text;
};

/** The same for many states: steps leave most parts of a state as they are, and of those the texts are known. */
export const createPermutedKeyCache = (
  variables: Variables,
): ((state: PlainState, permutation: Permutation) => string) => {
  const texts = variables.map(({ name, schema }) => {
    const textOf = memoizeByPermutation((part, permutation) =>
      getPermutedValueKey(schema, part, permutation),
    );
    return (state: PlainState, permutation: Permutation) => textOf(state[name], permutation);
  });
  return (state, permutation) => {
    let text = "";
    for (const textOf of texts) text += textOf(state, permutation);
    return text;
  };
};

/** Each value ends by itself: with `,` a scalar, with `)` a list, with `}` a collection, and records have a known number of fields. */
export const getPermutedValueKey = (
  schema: Schema,
  value: Untyped,
  permutation: Permutation,
): string => {
  if (isScalar(schema)) return encodeScalar(schema, value, permutation);
  switch (schema.kind) {
    case "tuple":
      return schema.items
        .map((item, i) => getPermutedValueKey(item, value[i], permutation))
        .join("");
    case "list":
      return `(${Array.from(value, (element) => getPermutedValueKey(schema.of, element, permutation)).join("")})`;
    case "record":
    case "ghost":
      return encodeFields(schema.fields, value, permutation);
    case "variants":
      return `${Object.keys(schema.shapes).indexOf(value.type)},${encodeFields(schema.shapes[value.type], value, permutation)}`;
    case "map": {
      const texts: string[] = [];
      schema.keys.values.forEach((key, i) => {
        texts[permuteIndex(schema.keys, i, permutation)] = getPermutedValueKey(
          schema.values,
          value[key as string],
          permutation,
        );
      });
      return texts.join("");
    }
    case "set":
      return encodeUnordered(
        Array.from(value, (member) => getPermutedValueKey(schema.of, member, permutation)),
      );
    case "network":
      return encodeMessages(schema, value, permutation);
  }
};

const permuteIndex = (schema: ScalarSchema, position: number, permutation: Permutation): number =>
  permutation.get(schema)?.[position] ?? position;

/** What is in no order stands in that of its texts. */
const encodeUnordered = (texts: string[]): string => `{${texts.sort().join("")}}`;

const encodeScalar = (schema: ScalarSchema, value: Untyped, permutation: Permutation): string => {
  if (schema.of === undefined)
    return `${permuteIndex(schema, indexInDomain(schema, value), permutation)},`;
  if (value === null) return "-,";
  const of = schema.of;
  if (schema.kind === "optional") return getPermutedValueKey(of, value, permutation);
  return encodeUnordered(
    Array.from(value, (member) => getPermutedValueKey(of, member, permutation)),
  );
};

const encodeFields = (
  fields: Readonly<Record<string, Schema>>,
  value: Untyped,
  permutation: Permutation,
): string => {
  let text = "";
  for (const name of Object.keys(fields))
    text += getPermutedValueKey(fields[name], value[name], permutation);
  return text;
};

const encodeMessages = (
  schema: NetworkSchema,
  messages: Untyped,
  permutation: Permutation,
): string => {
  const tags = Object.keys(schema.shapes);
  const textOf = (message: Untyped) =>
    `${tags.indexOf(message.type)},${encodeFields(schema.shapes[message.type], message, permutation)}`;
  if (schema.discipline !== "ordered") {
    const copies = (message: unknown) =>
      schema.discipline === "unordered" ? `${messages.copies(message)}*` : "";
    return encodeUnordered(Array.from(messages, (message) => copies(message) + textOf(message)));
  }
  const queues = new Map<string, string>();
  for (const message of messages) {
    const ends =
      encodeScalar(schema.between!, message.from, permutation) +
      encodeScalar(schema.between!, message.to, permutation);
    queues.set(ends, (queues.get(ends) ?? "") + textOf(message));
  }
  return encodeUnordered(Array.from(queues, ([ends, texts]) => `${ends}(${texts})`));
};
