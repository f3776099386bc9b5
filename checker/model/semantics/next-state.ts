// Validates the state that an effect produced: every value must be in its domain.
import { isObject, requestRerun } from "../effects/checked-writes.ts";
import { createUnknownMemberError } from "../effects/state-location.ts";
import { admitValue, createDomainError } from "../schema/bounds.ts";
import { formatScalar } from "../schema/format.ts";
import { isDense, isScalar, type MapSchema, type Schema, type Untyped } from "../schema/schema.ts";
import { findTypeMismatch } from "../schema/type-check.ts";
import { canonicalize, normalize } from "../schema/values.ts";
import { getVariableSchemas, type Variables } from "../schema/variables.ts";
import { createPlainMap, type PlainState } from "../state/plain-state.ts";

/** Returns the validated state, canonical and frozen. Untouched parts are shared with `before`. */
export const validateNextState = (
  variables: Variables,
  before: PlainState,
  after: Untyped,
): PlainState =>
  after === before ? before : validateFields(getVariableSchemas(variables), before, after, "");

type Fields = Readonly<Record<string, Schema>>;

/** Validates a value that an effect assigned in place of `before`, and returns it as it is stored. */
export const validateAssignment = (
  schema: Schema,
  before: Untyped,
  after: Untyped,
  path: string,
): unknown => {
  if (after === before) return after;
  if (isScalar(schema)) return validateElement(schema, after, path);
  switch (schema.kind) {
    case "record":
    case "ghost":
      return validateFields(schema.fields, before, after, path);
    case "map":
      return validateMap(schema, before, after, path);
    case "list":
      // The copy keeps a constant of the spec out of the state.
      return Object.freeze([...(validateElement(schema, after, path) as unknown[])]);
    case "set":
    case "network":
      return after;
    default:
      return validateElement(schema, after, path);
  }
};

const validateFields = (
  fields: Fields,
  before: Untyped,
  after: Untyped,
  path: string,
): PlainState => {
  const prefix = path && `${path}.`;
  const names = Object.keys(fields);
  const found = Object.keys(after);
  if (found.length > names.length) {
    throw createUnknownMemberError(
      { kind: "record", fields },
      path,
      found.find((name) => !Object.hasOwn(fields, name)) as string,
    );
  }
  let copy: Untyped;
  for (const name of names) {
    const now = after[name];
    const value = validateAssignment(fields[name], before[name], now, prefix + name);
    if (value !== now)
      (copy ??= Object.assign(Object.create(Object.getPrototypeOf(before)), after))[name] = value;
  }
  return copy ? Object.freeze(copy) : after;
};

const validateMap = (schema: MapSchema, before: Untyped, after: Untyped, path: string): unknown => {
  const { keys, values } = schema;
  // A working copy accepts other shapes, or says what is wrong with them.
  const hasSameShape =
    isObject(after) &&
    Array.isArray(after) === isDense(keys) &&
    Object.keys(after).length === keys.values.length;
  if (!hasSameShape || !keys.values.every((key) => Object.hasOwn(after, key as string)))
    requestRerun();
  const entries = keys.values.map((key: Untyped) =>
    after[key] === before[key]
      ? before[key]
      : validateAssignment(values, before[key], after[key], `${path}[${formatScalar(keys, key)}]`),
  );
  return createPlainMap(keys, entries);
};

const validateElement = (schema: Schema, after: unknown, path: string): unknown => {
  const found = findTypeMismatch(schema, after);
  if (!found) return canonicalize(schema, after);
  if (admitValue(schema, after))
    return schema.kind === "list"
      ? (after as unknown[]).map((item) => normalize(schema.of, item))
      : after;
  const advice =
    found.schema.kind === "list"
      ? "Raise atMost, or limit the length in the guard or with the within option."
      : "Widen the domain, or limit the value in the guard or with the within option.";
  throw createDomainError(
    schema,
    after,
    `${path}${found.path} was set to ${found.found}, outside ${found.allowed}. ${advice}`,
  );
};
