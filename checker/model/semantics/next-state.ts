// What an effect has written is held against the schema: each value in its domain, each container in its place.
import { isInterned } from "../../../specs/language/intern.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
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
import { canonicalize } from "../schema/values.ts";
import { getVariableSchemas, type Variables } from "../schema/variables.ts";
import { PlainCollection } from "../state/collections.ts";
import type { PlainState } from "../state/plain-state.ts";
import { createPlainMap } from "../state/plain-state.ts";
import { createReplacedError, createUnknownMemberError } from "./draft.ts";

/** The state after an effect, canonical and frozen. What the effect did not touch is the same object before and after. */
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

/** The containers of the state before, and those met so far in the state after, by identity. */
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
  held: ContainerSets,
): unknown => {
  if (after === before) return after;
  if (isScalar(schema)) return validateElement(schema, after, path);
  switch (schema.kind) {
    case "record":
    case "ghost":
      requireEditedInPlace(before, after, path, held, "record");
      return validateFields(schema.fields, before, after, path, held);
    case "map":
      return validateMap(schema, before, after, path, held);
    case "list":
      return validateList(schema, after, path, held);
    case "set":
      return requireEditedInPlace(before, after, path, held, "set");
    case "network":
      return requireEditedInPlace(before, after, path, held, "network");
    default:
      return validateElement(schema, after, path);
  }
};

const validateFields = (
  fields: Fields,
  before: Untyped,
  after: Untyped,
  path: string,
  held: ContainerSets,
): PlainState => {
  const inside = path && `${path}.`;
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
    // A field that the effect has deleted is not asked for: its prototype would refuse.
    const now =
      found.length === names.length || Object.hasOwn(after, name) ? after[name] : undefined;
    const value = validatePart(fields[name], before[name], now, inside + name, held);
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
  rejectAlias(after, path, containers);
  const dense = isDense(keys);
  const names: readonly string[] =
    typeof after === "object" && after !== null ? Object.keys(after) : [];
  const alike = dense
    ? Array.isArray(after) && after.length === keys.values.length
    : names.length === keys.values.length;
  const extra = names.find((name) => !getKeyNames(keys).has(name));
  if (extra !== undefined) throw createUnknownMemberError(schema, path, extra);
  if (!alike)
    throw new SpecError(
      `${path} is a map with a value for each of ${formatSchema(keys)}, and was set to ${formatUnknown(after)}. Assign its keys one by one.`,
    );
  const held = keys.values.map((key: Untyped) =>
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
  return createPlainMap(keys, held);
};

/** Always a copy: an array of the author's, put into two states, must not look like one that the state holds elsewhere. */
const validateList = (
  schema: ListSchema,
  after: Untyped,
  path: string,
  held: ContainerSets,
): unknown => {
  rejectAlias(after, path, held);
  return Object.freeze([...(validateElement(schema, after, path) as unknown[])]);
};

const validateElement = (schema: Schema, after: unknown, path: string): unknown => {
  const found = findTypeMismatch(schema, after);
  if (!found) return canonicalize(schema, after);
  const advice =
    found.schema.kind === "list"
      ? "Raise atMost, or bound it in the guard or in within."
      : "Write a value of the domain, or bound it in the guard or in within.";
  throw new SpecError(
    `${path}${found.path} was set to ${found.found}, outside ${found.allowed}. ${advice}`,
  );
};

/** Refuses what stands in for a container that is only ever edited in place. */
const requireEditedInPlace = (
  before: Untyped,
  after: Untyped,
  path: string,
  held: ContainerSets,
  kind: string,
): unknown => {
  rejectAlias(after, path, held);
  const same =
    typeof after === "object" &&
    after !== null &&
    Object.getPrototypeOf(after) === Object.getPrototypeOf(before);
  if (!same || (after instanceof PlainCollection && after.holding !== before.holding)) {
    throw createReplacedError(path, kind);
  }
  return after;
};

/** A container stands in one place only: else two places would change together, in one engine and not in the other. */
const rejectAlias = (after: unknown, path: string, held: ContainerSets): void => {
  // An interned value cannot change, so any number of places may be given it.
  if (isInterned(after)) return;
  if (held.before.has(after) || held.now.has(after)) {
    throw new SpecError(
      `${path} was assigned another part of the state. Copy it: [...list], or assign its fields one by one.`,
    );
  }
  if (typeof after === "object" && after !== null) held.now.add(after);
};

// Many steps leave one state, and each asks.
const containerCache = new WeakMap<PlainState, ReadonlySet<unknown>>();

/** Whatever in the state can be edited in place. */
const getContainers = (fields: Fields, state: PlainState): ReadonlySet<unknown> => {
  const known = containerCache.get(state);
  if (known) return known;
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
