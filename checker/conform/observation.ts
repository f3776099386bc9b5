import { unobserved } from "../../specs/language/mapping.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import { requireSync } from "../../specs/language/synchronous.ts";
import { rejectUnknownMembers } from "../../specs/language/unknown-members.ts";
import { formatSchema, formatUnknown } from "../model/schema/format.ts";
import type { Untyped } from "../model/schema/schema.ts";
import {
  getMessageSchema,
  isScalar,
  type NetworkSchema,
  type Schema,
  type SetSchema,
} from "../model/schema/schema.ts";
import { matchesSchema } from "../model/schema/type-check.ts";
import { canonicalize } from "../model/schema/values.ts";
import { createPlainSet } from "../model/state/collections.ts";
import { createPlainBag, createPlainChannels, createPlainSent } from "../model/state/networks.ts";
import { getValueKey } from "../model/state/state-key.ts";
import type { StatePart } from "./state-parts.ts";

// What was observed, as the parts of a state that were given and what each was said to be.

/** One part, and what was seen of it. */
export interface ObservedPart {
  readonly part: StatePart;
  /** All of it, or of a collection what it holds among others, what it does not hold, how many it holds. */
  readonly asked: "is" | "has" | "lacks" | "size";
  /** Canonical, where it is a value of the part's domain; of `has` and `lacks` the members. */
  readonly value: Untyped;
  readonly key: string;
  /** Why no state of the spec can have this value. */
  readonly foreign?: string;
}

/** Everything that one look told. Two that tell the same have the same key. */
export interface ObservedValues {
  readonly key: string;
  readonly leaves: readonly ObservedPart[];
}

export const NOTHING_OBSERVED: ObservedValues = { key: "", leaves: [] };

/** Whether every state matches the observation, because it has no field, or only empty lists for `has` and `lacks`. */
export const isBlank = ({ leaves }: ObservedValues): boolean =>
  leaves.every(({ asked, value }) => (asked === "has" || asked === "lacks") && value.length === 0);

/** Reads a view of the parts; `place` says in errors whose it is. What is not given is not observed. */
export const parseView = (parts: StatePart, view: unknown, place: string): ObservedValues => {
  const leaves: ObservedPart[] = [];
  const key = readPart(parts, view, place, leaves);
  return { key, leaves };
};

/** Adds what was seen of the part to the leaves, and gives its key. */
const readPart = (
  part: StatePart,
  given: Untyped,
  place: string,
  leaves: ObservedPart[],
): string => {
  if (given === unobserved) return "_";
  if (given === undefined || typeof given === "symbol") throw createUndefinedError(part, place);
  if (typeof given?.then === "function") requireSync(given, formatLocation(place, part.path));
  switch (part.kind) {
    // In brackets: else what is told of the second part could be taken for what is told of the next variable.
    case "record":
      return `(${readFields(part, part.parts, requireObject(part, given, place), place, leaves)})`;
    case "map":
      return `(${readMap(part, given, place, leaves)})`;
    case "variants":
      return readVariants(part, given, place, leaves);
    case "whole":
      return readWhole(part, given, place, leaves);
  }
};

const formatLocation = (place: string, path: string) => (path ? `${place}: ${path}` : place);

const createUndefinedError = ({ path }: StatePart, place: string) =>
  new SpecError(
    `${formatLocation(place, path)} is undefined. Give a value, or say that it is unobserved.`,
  );

const requireObject = ({ path }: StatePart, given: unknown, place: string): Untyped => {
  if (typeof given === "object" && given !== null) return given;
  throw new SpecError(
    `${formatLocation(place, path)}: expected an object with the observed fields, got ${formatUnknown(given)}.`,
  );
};

const readFields = (
  part: StatePart,
  parts: StatePart["parts"],
  given: Untyped,
  place: string,
  leaves: ObservedPart[],
  own: string[] = [],
): string => {
  let key = "";
  let found = 0;
  for (const [name, inner] of parts) {
    if (!Object.hasOwn(given, name)) key += "_";
    else {
      found++;
      key += readPart(inner, given[name], place, leaves);
    }
  }
  if (found < Object.keys(given).length - own.length) {
    const known = parts.map(([name]) => String(name));
    rejectUnknownMembers(formatLocation(place, part.path), given, known, own);
  }
  return key;
};

const readMap = (
  part: StatePart,
  given: Untyped,
  place: string,
  leaves: ObservedPart[],
): string => {
  if (typeof given !== "function")
    return readFields(part, part.parts, requireObject(part, given, place), place, leaves);
  let key = "";
  for (const [name, inner] of part.parts) key += readPart(inner, given(name), place, leaves);
  return key;
};

const readVariants = (
  part: StatePart,
  given: Untyped,
  place: string,
  leaves: ObservedPart[],
): string => {
  const { type } = requireObject(part, given, place);
  if (type === undefined) throw createUndefinedError(part.parts[0][1], place);
  const tag = readPart(part.parts[0][1], type, place, leaves);
  const fields = part.shapes.get(type);
  return fields === undefined
    ? tag
    : `${tag}${readFields(part, fields, given, place, leaves, ["type"])};`;
};

const readWhole = (
  part: StatePart,
  given: Untyped,
  place: string,
  leaves: ObservedPart[],
): string => {
  const add = (leaf: Omit<ObservedPart, "part">): string => {
    leaves.push({ part, ...leaf });
    return leaf.asked === "is" ? leaf.key : `${leaf.asked} ${leaf.key}`;
  };
  const { schema } = part;
  // What is told of a collection ends by itself: else what is told of the next one could be taken for its.
  if (schema.kind === "set" || schema.kind === "network")
    return `${observeCollection(part, schema, given, place).map(add).join("")};`;
  if (
    schema.kind === "list" &&
    typeof given === "object" &&
    given !== null &&
    !Array.isArray(given)
  ) {
    rejectUnknownMembers(formatLocation(place, part.path), given, ["length"]);
    return add({ asked: "size", value: given.length, key: `${given.length},` });
  }
  return add(observeValue(schema, given));
};

const observeValue = (schema: Schema, given: Untyped): Omit<ObservedPart, "part"> => {
  if (!matchesSchema(schema, given)) return observeForeignValue("is", given, formatSchema(schema));
  const value = canonicalize(schema, given);
  return { asked: "is", value, key: getValueKey(schema, value) };
};

const observeForeignValue = (
  asked: ObservedPart["asked"],
  value: unknown,
  allowed: string,
): Omit<ObservedPart, "part"> => ({
  asked,
  value,
  key: `?${formatUnknown(value)},`,
  foreign: `outside ${allowed}`,
});

type CollectionSchema = SetSchema | NetworkSchema;

const observeCollection = (
  part: StatePart,
  schema: CollectionSchema,
  given: Untyped,
  place: string,
): Omit<ObservedPart, "part">[] => {
  const isIterable = (value: Untyped) =>
    typeof value === "object" && value !== null && typeof value[Symbol.iterator] === "function";
  if (isIterable(given)) return [observeWholeCollection(part, schema, given)];
  rejectUnknownMembers(formatLocation(place, part.path), requireObject(part, given, place), [
    "has",
    "lacks",
    "size",
  ]);
  const asked = (["has", "lacks", "size"] as const).filter((name) => given[name] !== undefined);
  return asked.map((name) => {
    if (name === "size") return { asked: name, value: given.size, key: `${given.size},` };
    if (!isIterable(given[name]))
      throw new SpecError(
        `${formatLocation(place, part.path)}.${name}: expected a list, got ${formatUnknown(given[name])}.`,
      );
    return observeMembers(schema, name, [...given[name]]);
  });
};

const observeWholeCollection = (
  part: StatePart,
  schema: CollectionSchema,
  given: Iterable<unknown>,
): Omit<ObservedPart, "part"> => {
  const values = [...given];
  try {
    const value = buildCollection(schema, values, part.path);
    return { asked: "is", value, key: getValueKey(schema, value) };
  } catch (error) {
    if (error instanceof SpecError) return observeForeignValue("is", values, formatSchema(schema));
    throw error;
  }
};

const buildCollection = (
  schema: CollectionSchema,
  values: Iterable<unknown>,
  path: string,
): unknown => {
  if (schema.kind === "set") return createPlainSet(schema, values);
  switch (schema.discipline) {
    case "sent":
      return createPlainSent(schema, values, path);
    case "ordered":
      return createPlainChannels(schema, values, path);
    case "unordered":
      return createPlainBag(
        schema,
        Array.from(values, (message) => [message, 1] as const),
        path,
      );
  }
};

const observeMembers = (
  schema: CollectionSchema,
  asked: "has" | "lacks",
  values: readonly unknown[],
): Omit<ObservedPart, "part"> => {
  const of = schema.kind === "set" ? schema.of : getMessageSchema(schema);
  if (!values.every((value) => matchesSchema(of, value)))
    return observeForeignValue(asked, values, formatSchema(of));
  const value = values.map((member) => canonicalize(of, member));
  return {
    asked,
    value,
    key: `{${value
      .map((member) => getValueKey(of, member))
      .sort()
      .join("")}}`,
  };
};

/** The whole of a part, as it would be seen to be. */
export const observePart = (part: StatePart, given: unknown): ObservedPart => {
  const { schema } = part;
  const isCollection = schema.kind === "set" || schema.kind === "network";
  return {
    part,
    ...(isCollection
      ? observeWholeCollection(part, schema, given as Iterable<unknown>)
      : observeValue(schema, given)),
  };
};

/** Whether a state, or an action's arguments, are as they were seen. */
export const matchesObservation = ({ leaves }: ObservedValues, whole: Untyped): boolean => {
  for (let i = 0; i < leaves.length; i++) if (!matchesPart(leaves[i], whole)) return false;
  return true;
};

/** What of them is not. */
export const listMismatches = (
  { leaves }: ObservedValues,
  whole: Untyped,
): readonly ObservedPart[] => leaves.filter((leaf) => !matchesPart(leaf, whole));

/** What stands there; undefined of a field that a tagged value of another type does not have. */
export const readActualValue = ({ part: { at } }: ObservedPart, whole: Untyped): Untyped => {
  let value = whole;
  for (let i = 0; i < at.length && value !== undefined; i++) value = value[at[i]];
  return value;
};

const matchesPart = (leaf: ObservedPart, whole: Untyped): boolean => {
  if (leaf.foreign !== undefined) return false;
  const actual = readActualValue(leaf, whole);
  if (actual === undefined) return false;
  const { schema } = leaf.part;
  switch (leaf.asked) {
    case "is":
      return (
        actual === leaf.value || (!isScalar(schema) && getValueKey(schema, actual) === leaf.key)
      );
    case "size":
      return (schema.kind === "list" ? actual.length : actual.size) === leaf.value;
    case "has":
      return leaf.value.every(
        (member: unknown) =>
          countCopies(actual, member) >=
          countRequiredCopies(schema as SetSchema, leaf.value, member),
      );
    case "lacks":
      return !leaf.value.some((member: unknown) => actual.has(member));
  }
};

const countCopies = (actual: Untyped, member: unknown): number =>
  "copies" in actual ? actual.copies(member) : actual.has(member) ? 1 : 0;

/** How often the member is asked for, which in a set is once. */
const countRequiredCopies = (
  schema: SetSchema | NetworkSchema,
  members: readonly unknown[],
  member: unknown,
): number => {
  if (schema.kind === "set" || schema.discipline === "sent") return 1;
  const of = getMessageSchema(schema);
  const key = getValueKey(of, member);
  return members.filter((other) => getValueKey(of, other) === key).length;
};
