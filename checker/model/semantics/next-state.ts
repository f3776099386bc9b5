// Validates the state that an effect produced: every value must be in its domain.
import { isObject, requestRerun } from "../effects/checked-writes.ts";
import type { StateLocation } from "../effects/state-location.ts";
import { admitValue, createDomainError } from "../schema/bounds.ts";
import type { MapSchema, Untyped } from "../schema/schema.ts";
import { findTypeMismatch } from "../schema/type-check.ts";
import { canonicalize, normalize } from "../schema/values.ts";
import { createPlainMap } from "../state/plain-state.ts";

/**
 * Validates what an effect left at a location, which may be the whole state. Returns it as it is
 * stored: canonical and frozen. Untouched parts are shared with `before`.
 */
export const validateChange = (
  location: StateLocation,
  before: Untyped,
  after: Untyped,
): Untyped => {
  if (after === before) return after;
  if (location.isValue) return validateValue(location, after);
  if (location.isCollection) return after;
  // The copy keeps a constant of the spec out of the state.
  if (location.isList) return Object.freeze([...(validateValue(location, after) as unknown[])]);
  return location.isRecord
    ? validateRecord(location, before, after)
    : validateMap(location, before, after);
};

const validateRecord = (record: StateLocation, before: Untyped, after: Untyped): unknown => {
  let copy: Untyped;
  for (const name of record.names) {
    const now = after[name];
    const value = validateChange(record.at(name) as StateLocation, before[name], now);
    if (value !== now)
      (copy ??= Object.assign(Object.create(Object.getPrototypeOf(before)), after))[name] = value;
  }
  return copy ? Object.freeze(copy) : after;
};

const validateMap = (map: StateLocation, before: Untyped, after: Untyped): unknown => {
  const { names, isArray } = map;
  // A working copy accepts other shapes, or says what is wrong with them.
  const hasSameShape =
    isObject(after) &&
    Array.isArray(after) === isArray &&
    Object.keys(after).length === names.length;
  if (!hasSameShape || !names.every((name) => Object.hasOwn(after, name))) requestRerun();
  const entries = names.map((name) =>
    after[name] === before[name]
      ? before[name]
      : validateChange(map.at(name) as StateLocation, before[name], after[name]),
  );
  return createPlainMap((map.schema as MapSchema).keys, entries);
};

const validateValue = ({ schema, path }: StateLocation, after: unknown): unknown => {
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
