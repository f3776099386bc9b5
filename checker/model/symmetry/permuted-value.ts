// Exchanging ids of symmetric domains for one another, in a value as it stands in plain states.
import type { Untyped } from "../definition/model.ts";
import { indexInDomain } from "../definition/positions.ts";
import { isScalar, type ScalarSchema, type Schema } from "../definition/schema.ts";
import type { Permutation } from "./permutation.ts";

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
