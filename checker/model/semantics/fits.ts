import type { Untyped } from "../definition/model.ts";
import { indexInDomain } from "../definition/positions.ts";
import { isScalar, type Schema } from "../definition/schema.ts";

/** Whether the value is one of the schema's. Fields beyond the declared ones do not matter. */
export const matchesSchema = (schema: Schema, value: Untyped): boolean => {
  if (isScalar(schema)) return indexInDomain(schema, value) >= 0;
  switch (schema.kind) {
    case "tuple":
      return (
        Array.isArray(value) &&
        value.length === schema.items.length &&
        schema.items.every((item, i) => matchesSchema(item, value[i]))
      );
    case "list":
      return Array.isArray(value) && value.length <= schema.atMost && allMatch(schema.of, value);
    case "record":
    case "ghost":
      return typeof value === "object" && value !== null && fieldsMatch(schema.fields, value);
    case "variants":
      return (
        typeof value === "object" &&
        value !== null &&
        Object.hasOwn(schema.shapes, value.type) &&
        fieldsMatch(schema.shapes[value.type], value)
      );
    default:
      return false;
  }
};

/** Holes are no values, so that every index is looked at. */
const allMatch = (schema: Schema, values: readonly unknown[]): boolean => {
  for (let i = 0; i < values.length; i++) if (!matchesSchema(schema, values[i])) return false;
  return true;
};

const fieldsMatch = (fields: Readonly<Record<string, Schema>>, value: Untyped): boolean => {
  for (const name of Object.keys(fields))
    if (!matchesSchema(fields[name], value[name])) return false;
  return true;
};
