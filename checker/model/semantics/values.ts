// Values by their structure alone. The compiled engine numbers its values; nothing here does, so that each checks the other.
import { internArray, recordInterner, variantInterner } from "../../../specs/language/intern.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import type { Loose } from "../definition/model.ts";
import { oncePer } from "../definition/once-per.ts";
import { positionOf } from "../definition/positions.ts";
import {
  isScalar,
  type ListSchema,
  type Schema,
  type TupleSchema,
  type VariantsSchema,
} from "../definition/schema.ts";
import { fits } from "./fits.ts";
import { misfit } from "./misfit.ts";

type Fields = Readonly<Record<string, Schema>>;

/** Orders two values of the schema as declared: less than zero when `a` comes first, zero when they are equal. */
export const compareValues = (schema: Schema, a: Loose, b: Loose): number => {
  if (a === b) return 0;
  if (isScalar(schema)) return positionOf(schema, a) - positionOf(schema, b);
  switch (schema.kind) {
    case "tuple":
      return firstDifference(schema.items.length, (i) =>
        compareValues(schema.items[i], a[i], b[i]),
      );
    case "list":
      return (
        a.length - b.length ||
        firstDifference(a.length, (i) => compareValues(schema.of, a[i], b[i]))
      );
    case "record":
    case "ghost":
      return compareFields(schema.fields, a, b);
    case "variants": {
      const types = Object.keys(schema.shapes);
      return (
        types.indexOf(a.type) - types.indexOf(b.type) || compareFields(schema.shapes[a.type], a, b)
      );
    }
    default:
      throw new Error(`a ${schema.kind} changes in place and has no order`);
  }
};

const firstDifference = (size: number, compareAt: (i: number) => number): number => {
  for (let i = 0; i < size; i++) {
    const order = compareAt(i);
    if (order !== 0) return order;
  }
  return 0;
};

const compareFields = (fields: Fields, a: Loose, b: Loose): number => {
  const names = Object.keys(fields);
  return firstDifference(names.length, (i) =>
    compareValues(fields[names[i]], a[names[i]], b[names[i]]),
  );
};

/** Whether the value is one of the schema's. Fields beyond the declared ones do not matter: `canonical` drops them. */
export const isIn = (schema: Schema, value: Loose): boolean =>
  isCanonical(schema, value) || fits(schema, value);

/** The value as the state holds it: interned and frozen, with the declared fields and no others. */
export const canonical = (schema: Schema, value: Loose): unknown => {
  if (isScalar(schema)) return scalar(schema, value);
  if (isCanonical(schema, value)) return value;
  const interned = intern(schema, value);
  canonicalValues(schema).add(interned);
  return interned;
};

/** The canonical form of a value that fits the schema. Any other value is left for whoever reports it. */
export const normalize = (schema: Schema, value: unknown): unknown => {
  if (typeof value !== "object" || value === null || isCanonical(schema, value)) return value;
  return fits(schema, value) ? canonical(schema, value) : value;
};

const intern = (schema: Schema, value: Loose): object => {
  if (typeof value !== "object" || value === null) return refuse(schema, value);
  switch (schema.kind) {
    case "tuple":
    case "list":
      return items(schema, value);
    case "record":
    case "ghost":
      return internerOfRecord(schema.fields)(fieldValues(schema.fields, value));
    case "variants": {
      const interner = internersOfVariants(schema.shapes).get(value.type);
      return interner
        ? interner(fieldValues(schema.shapes[value.type], value))
        : refuse(schema, value);
    }
    default:
      throw new Error(`a ${schema.kind} changes in place and is no value`);
  }
};

const refuse = (schema: Schema, value: unknown): never => {
  const found = misfit(schema, value);
  throw new SpecError(
    found
      ? `${found.path || "the value"} is ${found.found}, outside ${found.allowed}`
      : "the value changed while it was read",
  );
};

const scalar = (
  schema: Schema & { readonly values: readonly unknown[] },
  value: unknown,
): unknown => {
  const position = positionOf(schema as Loose, value);
  return position < 0 ? refuse(schema, value) : schema.values[position];
};

const items = (schema: TupleSchema | ListSchema, value: Loose): object => {
  const fits =
    Array.isArray(value) &&
    (schema.kind === "tuple"
      ? value.length === schema.items.length
      : value.length <= schema.atMost);
  if (!fits) return refuse(schema, value);
  const copy: unknown[] = [];
  for (let i = 0; i < value.length; i++)
    copy.push(canonical(schema.kind === "tuple" ? schema.items[i] : schema.of, value[i]));
  return internArray(copy);
};

const fieldValues = (fields: Fields, value: Loose): unknown[] =>
  Object.keys(fields).map((name) => canonical(fields[name], value[name]));

const internerOfRecord = oncePer((fields: Fields) => recordInterner(Object.keys(fields)));

const internersOfVariants = oncePer(
  (shapes: VariantsSchema["shapes"]) =>
    new Map(Object.keys(shapes).map((tag) => [tag, variantInterner(shapes, tag)])),
);

/** The values that are known to fit each schema. */
const canonicalValues = oncePer((_: Schema) => new WeakSet<object>());

const isCanonical = (schema: Schema, value: Loose): boolean =>
  typeof value === "object" && canonicalValues(schema).has(value);
