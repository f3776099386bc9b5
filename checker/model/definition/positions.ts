import type { Loose } from "./model.ts";
import { oncePer } from "./once-per.ts";
import { isScalar, type ScalarSchema, type Schema } from "./schema.ts";

/** Subsets, and what an optional holds, are equal by their parts. */
const keyed = (schema: ScalarSchema, value: unknown): unknown => {
  if (typeof value !== "object" || value === null) return value;
  return schema.kind === "optional" && schema.of !== undefined
    ? textOf(schema.of, value)
    : JSON.stringify(value);
};

/** The positions of all scalars in the value: the same for equal values, in whichever order their fields were written. */
const textOf = (schema: Schema, value: Loose): string => {
  if (isScalar(schema)) return String(positionOf(schema, value));
  if (typeof value !== "object" || value === null) return "none";
  const fieldsOf = (fields: Readonly<Record<string, Schema>>) =>
    Object.keys(fields).map((name) => textOf(fields[name], value[name]));
  switch (schema.kind) {
    case "tuple":
      return `${value.length}(${schema.items.map((item, i) => textOf(item, value[i])).join()})`;
    case "list":
      return `[${Array.from(value, (item) => textOf(schema.of, item)).join()}]`;
    case "record":
      return `{${fieldsOf(schema.fields).join()}}`;
    case "variants":
      return Object.hasOwn(schema.shapes, value.type)
        ? `${value.type}{${fieldsOf(schema.shapes[value.type]).join()}}`
        : "none";
    default:
      return "none";
  }
};

const tableOf = oncePer(
  (schema: ScalarSchema): ReadonlyMap<unknown, number> =>
    new Map(schema.values.map((value, position) => [keyed(schema, value), position])),
);

const tableByIdentity = oncePer(
  (schema: ScalarSchema): ReadonlyMap<unknown, number> =>
    new Map(schema.values.map((value, position) => [value, position])),
);

/** Where the value stands in its domain's declared order; -1 of a value outside it. */
export const positionOf = (schema: ScalarSchema, value: unknown): number => {
  const position = tableByIdentity(schema).get(value);
  if (position !== undefined || typeof value !== "object" || value === null) return position ?? -1;
  return tableOf(schema).get(keyed(schema, value)) ?? -1;
};
