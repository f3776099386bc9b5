import { suggestion } from "../../../specs/language/nearest.ts";
import { indexInDomain } from "./domain-index.ts";
import { formatSchema, formatUnknown } from "./format.ts";
import { isScalar, type NetworkSchema, type Schema, type Untyped } from "./schema.ts";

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

/** Where inside a value it leaves its schema, what stands there, and what may. */
export interface TypeMismatch {
  /** Behind the value's own name: `.term`, `[2].term`, or nothing. */
  readonly path: string;
  readonly found: string;
  readonly allowed: string;
  readonly schema: Schema;
  /** What no bound would mend. */
  readonly problem?: string;
}

/** The first place at which the value is not one of the schema's, or undefined. */
export const findTypeMismatch = (schema: Schema, value: unknown): TypeMismatch | undefined =>
  matchesSchema(schema, value) ? undefined : locateMismatch(schema, value, "");

const locateMismatch = (schema: Schema, value: Untyped, path: string): TypeMismatch | undefined => {
  const here = (found = formatUnknown(value)): TypeMismatch => ({
    path,
    found,
    allowed: formatSchema(schema),
    schema,
  });
  if (isScalar(schema)) return indexInDomain(schema, value) < 0 ? here() : undefined;
  switch (schema.kind) {
    case "tuple":
      if (!Array.isArray(value) || value.length !== schema.items.length) return here();
      return findFirst(schema.items, (item, i) => locateMismatch(item, value[i], `${path}[${i}]`));
    case "list":
      if (!Array.isArray(value)) return here();
      if (value.length > schema.atMost) return here(`a list of ${value.length}`);
      return findFirst(Array.from(value), (item, i) =>
        locateMismatch(schema.of, item, `${path}[${i}]`),
      );
    case "record":
    case "ghost":
      return typeof value === "object" && value !== null
        ? locateInFields(schema.fields, value, path)
        : here();
    case "variants":
      if (typeof value !== "object" || value === null) return here();
      if (!Object.hasOwn(schema.shapes, value.type)) {
        const names = Object.keys(schema.shapes);
        const wrong = `there is no such type; ${suggestion(String(value.type), names, "types")}`;
        return { ...here(`of type ${formatUnknown(value.type)}`), problem: wrong };
      }
      return locateInFields(schema.shapes[value.type], value, path || value.type);
    default:
      return here(`a ${schema.kind}, which changes in place`);
  }
};

const locateInFields = (
  fields: Readonly<Record<string, Schema>>,
  value: Untyped,
  path: string,
): TypeMismatch | undefined =>
  findFirst(Object.keys(fields), (name) => {
    const found = locateMismatch(fields[name], value[name], `${path}.${name}`);
    if (found === undefined || Object.hasOwn(value, name)) return found;
    const missing = Object.keys(fields).filter((each) => !Object.hasOwn(value, each));
    return {
      ...found,
      problem: `${path.replace(/^\./, "") || "it"} needs ${missing.join(", ")}: give every field.`,
    };
  });

const findFirst = <T>(
  items: readonly T[],
  misfitOf: (item: T, i: number) => TypeMismatch | undefined,
): TypeMismatch | undefined => {
  for (let i = 0; i < items.length; i++) {
    const found = misfitOf(items[i], i);
    if (found) return found;
  }
  return undefined;
};

/** The first field of a query that no message of its type has; `type` when there is no such type. */
export const findUnknownField = (
  shapes: NetworkSchema["shapes"],
  query: Untyped,
): string | undefined => {
  if (!Object.hasOwn(shapes, query.type as string)) return "type";
  const fields = shapes[query.type as string];
  for (const name in query)
    if (name !== "type" && query[name] !== undefined && !Object.hasOwn(fields, name)) return name;
  return undefined;
};

/** What keeps a value from being a message: its `type`, or the first field that it lacks. Whether the fields fit is another matter. */
export const findMissingField = (
  shapes: NetworkSchema["shapes"],
  value: unknown,
): string | undefined => {
  const message = Object(value);
  if (!Object.hasOwn(shapes, message.type)) return "type";
  return Object.keys(shapes[message.type]).find((name) => message[name] === undefined);
};
