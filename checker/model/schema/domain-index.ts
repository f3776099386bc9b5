import { memoizeByObject } from "./memoize.ts";
import type { Untyped } from "./schema.ts";
import { isScalar, type ScalarSchema, type Schema } from "./schema.ts";

/** Subsets, and what an optional holds, are equal by their parts. */
const toContentKey = (schema: ScalarSchema, value: unknown): unknown => {
  if (typeof value !== "object" || value === null) return value;
  return schema.kind === "optional" && schema.of !== undefined
    ? encodeContent(schema.of, value)
    : JSON.stringify(value);
};

/** The positions of all scalars in the value: the same for equal values, in whichever order their fields were written. */
const encodeContent = (schema: Schema, value: Untyped): string => {
  if (isScalar(schema)) return String(indexInDomain(schema, value));
  if (typeof value !== "object" || value === null) return "none";
  const fieldsOf = (fields: Readonly<Record<string, Schema>>) =>
    Object.keys(fields).map((name) => encodeContent(fields[name], value[name]));
  switch (schema.kind) {
    case "tuple":
      return `${value.length}(${schema.items.map((item, i) => encodeContent(item, value[i])).join()})`;
    case "list":
      return `[${Array.from(value, (item) => encodeContent(schema.of, item)).join()}]`;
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

const getIndexByContent = memoizeByObject(
  (schema: ScalarSchema): ReadonlyMap<unknown, number> =>
    new Map(schema.values.map((value, position) => [toContentKey(schema, value), position])),
);

const getIndexByIdentity = memoizeByObject(
  (schema: ScalarSchema): ReadonlyMap<unknown, number> =>
    new Map(schema.values.map((value, position) => [value, position])),
);

/** Where the value stands in its domain's declared order; -1 of a value outside it. */
export const indexInDomain = (schema: ScalarSchema, value: unknown): number => {
  const position = getIndexByIdentity(schema).get(value);
  if (position !== undefined || typeof value !== "object" || value === null) return position ?? -1;
  return getIndexByContent(schema).get(toContentKey(schema, value)) ?? -1;
};
