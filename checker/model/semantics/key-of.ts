import { messageSchema } from "../definition/message-schema.ts";
import type { Loose } from "../definition/model.ts";
import { oncePer } from "../definition/once-per.ts";
import { positionOf } from "../definition/positions.ts";
import { isScalar, type Schema } from "../definition/schema.ts";
import type { Variables } from "../definition/variables.ts";
import { fieldsOf } from "./conform.ts";
import type { PlainState } from "./plain.ts";

/** A text that two states of the same variables share when they are equal, and only then. */
export const keyOf = (variables: Variables, state: PlainState): string =>
  keyedByFields(fieldsOf(variables))(state);

export const keyOfValue = (schema: Schema, value: Loose): string => keyedBy(schema)(value);

type Keyed = (value: Loose) => string;

// Every search asks it of every state that it meets: what follows from the schema alone is settled once.
const keyedBy = oncePer((schema: Schema): Keyed => keyedByKind(schema));

/** Each value ends by itself: with `,` a scalar, with `)` a list, with `}` a collection, and records have a known number of fields. */
const keyedByKind = (schema: Schema): Keyed => {
  if (isScalar(schema)) return (value) => `${positionOf(schema, value)},`;
  switch (schema.kind) {
    case "tuple": {
      const items = schema.items.map(keyedBy);
      return (value) => joined(items, (item, i) => item(value[i]));
    }
    case "list": {
      const item = keyedBy(schema.of);
      return (value) => `(${joined(value, item)})`;
    }
    case "record":
    case "ghost":
      return keyedByFields(schema.fields);
    case "variants": {
      const tags = new Map(
        Object.entries(schema.shapes).map(([tag, fields], i) => [
          tag,
          { i, of: keyedByFields(fields) },
        ]),
      );
      return (value) => {
        const { i, of } = tags.get(value.type)!;
        return `${i},${of(value)}`;
      };
    }
    case "map": {
      const keys = schema.keys.values as readonly string[];
      const of = keyedBy(schema.values);
      return (value) => joined(keys, (key) => of(value[key]));
    }
    case "set": {
      const member = keyedBy(schema.of);
      return (value) => `{${joined([...value], member)}}`;
    }
    case "network": {
      const of = keyedBy(messageSchema(schema));
      const isCounted = schema.discipline === "unordered";
      return (value) =>
        `{${joined([...value], (message) => (isCounted ? `${value.copies(message)}*${of(message)}` : of(message)))}}`;
    }
  }
};

const keyedByFields = oncePer((shape: Readonly<Record<string, Schema>>): Keyed => {
  const fields = Object.entries(shape).map(([name, schema]) => ({ name, of: keyedBy(schema) }));
  return (value) => joined(fields, ({ name, of }) => of(value[name]));
});

const joined = <T>(items: readonly T[], keyOfItem: (item: T, i: number) => string): string => {
  let key = "";
  for (let i = 0; i < items.length; i++) key += keyOfItem(items[i], i);
  return key;
};
