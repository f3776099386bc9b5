// Values by their structure alone. The compiled engine numbers its values; nothing here does, so that each checks the other.
import {
  createRecordInterner,
  createVariantInterner,
  internArray,
} from "../../../specs/language/intern.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { indexInDomain } from "./domain-index.ts";
import { substitute } from "./intern-scope.ts";
import { memoizeByObject } from "./memoize.ts";
import type { Untyped } from "./schema.ts";
import {
  isScalar,
  type ListSchema,
  type Schema,
  type TupleSchema,
  type VariantsSchema,
} from "./schema.ts";
import { findTypeMismatch, matchesSchema } from "./type-check.ts";

type Fields = Readonly<Record<string, Schema>>;

/** Orders two values of the schema as declared: less than zero when `a` comes first, zero when they are equal. */
export const compareValues = (schema: Schema, a: Untyped, b: Untyped): number => {
  if (a === b) return 0;
  if (isScalar(schema)) return indexInDomain(schema, a) - indexInDomain(schema, b);
  switch (schema.kind) {
    case "tuple":
      return compareLexicographically(schema.items.length, (i) =>
        compareValues(schema.items[i], a[i], b[i]),
      );
    case "list":
      return (
        a.length - b.length ||
        compareLexicographically(a.length, (i) => compareValues(schema.of, a[i], b[i]))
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

const compareLexicographically = (size: number, compareAt: (i: number) => number): number => {
  for (let i = 0; i < size; i++) {
    const order = compareAt(i);
    if (order !== 0) return order;
  }
  return 0;
};

const compareFields = (fields: Fields, a: Untyped, b: Untyped): number => {
  const names = Object.keys(fields);
  return compareLexicographically(names.length, (i) =>
    compareValues(fields[names[i]], a[names[i]], b[names[i]]),
  );
};

/** Whether the value is one of the schema's. Fields beyond the declared ones do not matter: `canonical` drops them. */
export const isValueOf = (schema: Schema, value: Untyped): boolean =>
  isCanonical(schema, value) || matchesSchema(schema, value);

/** The value as the state holds it: interned and frozen, with the declared fields and no others. */
export const canonicalize = (schema: Schema, value: Untyped): unknown => {
  if (isScalar(schema)) return canonicalizeScalar(schema, value);
  if (isCanonical(schema, value)) return value;
  const interned = substitute("shapes" in schema ? schema.shapes : schema, intern(schema, value));
  getCanonicalValues(schema).add(interned);
  return interned;
};

/** The canonical form of a value that fits the schema. Any other value is left for whoever reports it. */
export const normalize = (schema: Schema, value: unknown): unknown => {
  if (typeof value !== "object" || value === null || isCanonical(schema, value)) return value;
  return matchesSchema(schema, value) ? canonicalize(schema, value) : value;
};

const intern = (schema: Schema, value: Untyped): object => {
  if (typeof value !== "object" || value === null) return rejectValue(schema, value);
  switch (schema.kind) {
    case "tuple":
    case "list":
      return internItems(schema, value);
    case "record":
    case "ghost":
      return getRecordInterner(schema.fields)(canonicalizeFields(schema.fields, value));
    case "variants": {
      const interner = getVariantInterners(schema.shapes).get(value.type);
      return interner
        ? interner(canonicalizeFields(schema.shapes[value.type], value))
        : rejectValue(schema, value);
    }
    default:
      throw new Error(`a ${schema.kind} changes in place and is no value`);
  }
};

const rejectValue = (schema: Schema, value: unknown): never => {
  const found = findTypeMismatch(schema, value);
  throw new SpecError(
    found
      ? `${found.path || "the value"} is ${found.found}, outside ${found.allowed}`
      : "the value changed while it was read",
  );
};

const canonicalizeScalar = (
  schema: Schema & { readonly values: readonly unknown[] },
  value: unknown,
): unknown => {
  const position = indexInDomain(schema as Untyped, value);
  return position < 0 ? rejectValue(schema, value) : schema.values[position];
};

const internItems = (schema: TupleSchema | ListSchema, value: Untyped): object => {
  const fits =
    Array.isArray(value) &&
    (schema.kind === "tuple"
      ? value.length === schema.items.length
      : value.length <= schema.atMost);
  if (!fits) return rejectValue(schema, value);
  const copy: unknown[] = [];
  for (let i = 0; i < value.length; i++)
    copy.push(canonicalize(schema.kind === "tuple" ? schema.items[i] : schema.of, value[i]));
  return internArray(copy);
};

const canonicalizeFields = (fields: Fields, value: Untyped): unknown[] =>
  Object.keys(fields).map((name) => canonicalize(fields[name], value[name]));

const getRecordInterner = memoizeByObject((fields: Fields) =>
  createRecordInterner(Object.keys(fields)),
);

const getVariantInterners = memoizeByObject(
  (shapes: VariantsSchema["shapes"]) =>
    new Map(Object.keys(shapes).map((tag) => [tag, createVariantInterner(shapes, tag)])),
);

/** The values that are known to fit each schema. */
const getCanonicalValues = memoizeByObject((_: Schema) => new WeakSet<object>());

const isCanonical = (schema: Schema, value: Untyped): boolean =>
  typeof value === "object" && getCanonicalValues(schema).has(value);
