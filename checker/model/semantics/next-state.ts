// Validates the state that an effect produced: every value must be in its domain, and no container
// (record, map, list, set or network) may be stored in two places.
import { isInterned } from "../../../specs/language/intern.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { requestRerun } from "../effects/checked-writes.ts";
import { createUnknownMemberError } from "../effects/state-location.ts";
import { admitValue, createDomainError } from "../schema/bounds.ts";
import { formatScalar, formatSchema, formatUnknown } from "../schema/format.ts";
import { memoizeByObject } from "../schema/memoize.ts";
import {
  isDense,
  isScalar,
  type ListSchema,
  type MapSchema,
  type Schema,
  type Untyped,
} from "../schema/schema.ts";
import { findTypeMismatch } from "../schema/type-check.ts";
import { canonicalize, normalize } from "../schema/values.ts";
import { getVariableSchemas, type Variables } from "../schema/variables.ts";
import { createPlainMap, type PlainState } from "../state/plain-state.ts";

/** Returns the validated state, canonical and frozen. Untouched parts are shared with `before`. */
export const validateNextState = (
  variables: Variables,
  before: PlainState,
  after: Untyped,
): PlainState => {
  if (after === before) return before;
  const fields = getVariableSchemas(variables);
  return validateFields(fields, before, after, "", {
    before: getContainers(fields, before),
    now: new Set(),
  });
};

/** Validates a value that an effect assigned in place of `before`, and returns it as it is stored. */
export const validateAssignment = (
  schema: Schema,
  before: unknown,
  after: unknown,
  path: string,
): unknown => validatePart(schema, before, after, path, { before: NO_CONTAINERS, now: new Set() });

const NO_CONTAINERS: ReadonlySet<unknown> = new Set();

/** The containers of the previous state, and those found so far in the next one, by identity. */
interface ContainerSets {
  readonly before: ReadonlySet<unknown>;
  readonly now: Set<unknown>;
}

type Fields = Readonly<Record<string, Schema>>;

const validatePart = (
  schema: Schema,
  before: Untyped,
  after: Untyped,
  path: string,
  containers: ContainerSets,
): unknown => {
  if (after === before) return after;
  if (isScalar(schema)) return validateElement(schema, after, path);
  switch (schema.kind) {
    case "record":
    case "ghost":
      return validateFields(schema.fields, before, after, path, containers);
    case "map":
      return validateMap(schema, before, after, path, containers);
    case "list":
      return validateList(schema, after, path, containers);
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
  containers: ContainerSets,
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
    // Reading a field that the effect has deleted would throw, because the prototype is strict.
    const now =
      found.length === names.length || Object.hasOwn(after, name) ? after[name] : undefined;
    const value = validatePart(fields[name], before[name], now, prefix + name, containers);
    if (value !== now)
      (copy ??= Object.assign(Object.create(Object.getPrototypeOf(before)), after))[name] = value;
  }
  return copy ? Object.freeze(copy) : after;
};

const getKeyNames = memoizeByObject(
  (keys: MapSchema["keys"]): ReadonlySet<string> => new Set(keys.values.map(String)),
);

const validateMap = (
  schema: MapSchema,
  before: Untyped,
  after: Untyped,
  path: string,
  containers: ContainerSets,
): unknown => {
  const { keys, values } = schema;
  rejectAlias(after, containers);
  const dense = isDense(keys);
  const names: readonly string[] =
    typeof after === "object" && after !== null ? Object.keys(after) : [];
  const hasSameShape = dense
    ? Array.isArray(after) && after.length === keys.values.length
    : names.length === keys.values.length;
  const extra = names.find((name) => !getKeyNames(keys).has(name));
  if (extra !== undefined) throw createUnknownMemberError(schema, path, extra);
  if (!hasSameShape)
    throw new SpecError(
      `${path} is a map with a value for each of ${formatSchema(keys)}, and was set to ${formatUnknown(after)}. Assign its keys one by one.`,
    );
  const entries = keys.values.map((key: Untyped) =>
    after[key] === before[key]
      ? before[key]
      : validatePart(
          values,
          before[key],
          after[key],
          `${path}[${formatScalar(keys, key)}]`,
          containers,
        ),
  );
  return createPlainMap(keys, entries);
};

/**
 * Always copies the list. If a spec's constant array were stored, a later assignment of it would
 * look like an alias.
 */
const validateList = (
  schema: ListSchema,
  after: Untyped,
  path: string,
  containers: ContainerSets,
): unknown => {
  rejectAlias(after, containers);
  return Object.freeze([...(validateElement(schema, after, path) as unknown[])]);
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

/**
 * Leaves a container that is stored in two places to a working copy. They would change together in
 * one engine but not in the other.
 */
const rejectAlias = (after: unknown, containers: ContainerSets): void => {
  // An interned value cannot change, so it can be shared.
  if (isInterned(after)) return;
  if (containers.before.has(after) || containers.now.has(after)) requestRerun();
  if (typeof after === "object" && after !== null) containers.now.add(after);
};

// Every step from a state needs that state's containers.
const containerCache = new WeakMap<PlainState, ReadonlySet<unknown>>();

/** Returns all containers in the state. */
const getContainers = (fields: Fields, state: PlainState): ReadonlySet<unknown> => {
  const cached = containerCache.get(state);
  if (cached) return cached;
  const found = new Set<unknown>();
  collectContainers({ kind: "record", fields }, state, found);
  containerCache.set(state, found);
  return found;
};

const collectContainers = (schema: Schema, value: Untyped, found: Set<unknown>): void => {
  if (isScalar(schema) || schema.kind === "tuple" || schema.kind === "variants") return;
  found.add(value);
  if (schema.kind === "record" || schema.kind === "ghost")
    for (const name of Object.keys(schema.fields))
      collectContainers(schema.fields[name], value[name], found);
  if (schema.kind === "map")
    for (const key of schema.keys.values)
      collectContainers(schema.values, value[key as string], found);
};
