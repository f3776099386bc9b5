import { getMessageSchema } from "../definition/message-schema.ts";
import type { Untyped } from "../definition/model.ts";
import { memoizeByObject } from "../definition/once-per.ts";
import { indexInDomain } from "../definition/positions.ts";
import { isScalar, type Schema } from "../definition/schema.ts";
import type { Variables } from "../definition/variables.ts";
import { getVariableSchemas } from "./conform.ts";
import type { PlainState } from "./plain.ts";

/** A text that two states of the same variables share when they are equal, and only then. */
export const getStateKey = (variables: Variables, state: PlainState): string =>
  getFieldsEncoder(getVariableSchemas(variables))(state);

export const getValueKey = (schema: Schema, value: Untyped): string => getEncoder(schema)(value);

type KeyEncoder = (value: Untyped) => string;

// Every search asks it of every state that it meets: what follows from the schema alone is settled once.
const getEncoder = memoizeByObject((schema: Schema): KeyEncoder => createEncoder(schema));

/** Each value ends by itself: with `,` a scalar, with `)` a list, with `}` a collection, and records have a known number of fields. */
const createEncoder = (schema: Schema): KeyEncoder => {
  if (isScalar(schema)) return (value) => `${indexInDomain(schema, value)},`;
  switch (schema.kind) {
    case "tuple": {
      const items = schema.items.map(getEncoder);
      return (value) => concatKeys(items, (item, i) => item(value[i]));
    }
    case "list": {
      const item = getEncoder(schema.of);
      return (value) => `(${concatKeys(value, item)})`;
    }
    case "record":
    case "ghost":
      return getFieldsEncoder(schema.fields);
    case "variants": {
      const tags = new Map(
        Object.entries(schema.shapes).map(([tag, fields], i) => [
          tag,
          { i, of: getFieldsEncoder(fields) },
        ]),
      );
      return (value) => {
        const { i, of } = tags.get(value.type)!;
        return `${i},${of(value)}`;
      };
    }
    case "map": {
      const keys = schema.keys.values as readonly string[];
      const of = getEncoder(schema.values);
      return (value) => concatKeys(keys, (key) => of(value[key]));
    }
    case "set": {
      const member = getEncoder(schema.of);
      return (value) => `{${concatKeys([...value], member)}}`;
    }
    case "network": {
      const of = getEncoder(getMessageSchema(schema));
      const isCounted = schema.discipline === "unordered";
      return (value) =>
        `{${concatKeys([...value], (message) => (isCounted ? `${value.copies(message)}*${of(message)}` : of(message)))}}`;
    }
  }
};

const getFieldsEncoder = memoizeByObject((shape: Readonly<Record<string, Schema>>): KeyEncoder => {
  const fields = Object.entries(shape).map(([name, schema]) => ({ name, of: getEncoder(schema) }));
  return (value) => concatKeys(fields, ({ name, of }) => of(value[name]));
});

const concatKeys = <T>(items: readonly T[], keyOfItem: (item: T, i: number) => string): string => {
  let key = "";
  for (let i = 0; i < items.length; i++) key += keyOfItem(items[i], i);
  return key;
};
