// Finds the index of a value in its domain. The index defines the order of values and their keys.

import { markAsDomainValue } from "../../../../specs/language/types/domain.ts";
import {
  areCountersRaised,
  canBeRaised,
  MAX_RAISED_COUNTER,
} from "../../../../specs/language/types/raised-counters.ts";
import { getMapShape } from "../../../../specs/language/types/value-map.ts";
import { memoizeByObject } from "./memoize.ts";
import {
  countValues,
  extendsType,
  isListedLazily,
  isScalar,
  type ScalarSchema,
  type Schema,
  type Untyped,
} from "./schema.ts";
import { createNumbering, type Numbering } from "./value-numbering.ts";

/** Returns a key under which equal objects, such as subsets and optional records, are the same. */
const toContentKey = (schema: ScalarSchema, value: unknown): unknown => {
  if (typeof value !== "object" || value === null) return value;
  return extendsType(schema) ? encodeContent(schema.of, value) : JSON.stringify(value);
};

/**
 * Encodes the indices of all scalars in a value. The order in which fields were written does not
 * matter.
 */
const encodeContent = (schema: Schema, value: Untyped): string => {
  if (isScalar(schema)) return String(indexInDomain(schema, value));
  if (schema.kind === "optional") return value === null ? "null" : encodeContent(schema.of, value);
  if (typeof value !== "object" || value === null) return "none";
  const encodeFields = (fields: Readonly<Record<string, Schema>>) =>
    Object.keys(fields).map((name) => encodeContent(fields[name], value[name]));
  switch (schema.kind) {
    case "tuple":
      return `${value.length}(${schema.items.map((item, i) => encodeContent(item, value[i])).join()})`;
    case "list":
      return `[${Array.from(value, (item) => encodeContent(schema.of, item)).join()}]`;
    case "set": {
      if (!(Symbol.iterator in value)) return "none";
      const members = new Set(Array.from(value, (member) => encodeContent(schema.of, member)));
      return `<${[...members].sort().join()}>`;
    }
    case "record":
      return `{${encodeFields(schema.fields).join()}}`;
    case "map": {
      const entries = getMapShape(schema).listEntries(value);
      return entries ? `{${entries.map((one) => encodeContent(schema.values, one))}}` : "none";
    }
    case "variants":
      return Object.hasOwn(schema.shapes, value.type)
        ? `${value.type}{${encodeFields(schema.shapes[value.type]).join()}}`
        : "none";
    default:
      return "none";
  }
};

const getIndexByContent = memoizeByObject(
  (schema: ScalarSchema): ReadonlyMap<unknown, number> =>
    new Map(schema.values.map((value, index) => [toContentKey(schema, value), index])),
);

const getIndexByIdentity = memoizeByObject(
  (schema: ScalarSchema): ReadonlyMap<unknown, number> =>
    new Map(schema.values.map((value, index) => [value, index])),
);

const indexInRange = (
  { least, greatest }: { readonly least: number; readonly greatest: number },
  value: Untyped,
): number => (Number.isInteger(value) && value >= least && value <= greatest ? value - least : -1);

/**
 * Returns the index of a value in the domain's declared order, or -1 if it is not in the domain.
 * All values of an unlisted domain have the index 0.
 */
export const indexInDomain = (schema: ScalarSchema, value: unknown): number => {
  if (schema.unlisted !== undefined) return schema.unlisted.has(value) ? 0 : -1;
  const index = indexInList(schema, value);
  if (index >= 0 || !areCountersRaised()) return index;
  const raised = getRaisedNumbering(schema).indexOf(value);
  return raised < 0 ? -1 : countValues(schema) + raised;
};

const indexInList = (schema: ScalarSchema, value: unknown): number => {
  // A wide range cannot be listed.
  if (schema.kind === "range") return indexInRange(schema as Untyped, value);
  if (isListedLazily(schema)) return getLazyNumbering(schema).indexOf(value);
  const index = getIndexByIdentity(schema).get(value);
  if (index !== undefined || typeof value !== "object" || value === null) return index ?? -1;
  return getIndexByContent(schema).get(toContentKey(schema, value)) ?? -1;
};

/** Returns `schema.values[index]`. */
export const getDomainValue = (schema: ScalarSchema, index: number): unknown => {
  if (areCountersRaised() && index >= countValues(schema))
    return getRaisedNumbering(schema).valueAt(index - countValues(schema));
  if (isListedLazily(schema)) return getLazyNumbering(schema).valueAt(index);
  // A counter of a wide system lists only its first values.
  const isUnlisted =
    schema.kind === "range" && index >= schema.values.length && index < countValues(schema);
  return isUnlisted ? index : schema.values[index];
};

const NO_VALUES: Numbering = { size: 0, indexOf: () => -1, valueAt: () => undefined };

/**
 * Numbers the values that a domain has while the counters are raised. Those that it does not list come
 * after the listed ones, so that these keep their indexes.
 */
const getRaisedNumbering = memoizeByObject((schema: ScalarSchema): Numbering => {
  if (canBeRaised(schema)) {
    const indexOf = (value: unknown) =>
      indexInRange({ least: 0, greatest: MAX_RAISED_COUNTER }, value);
    return { size: MAX_RAISED_COUNTER + 1, indexOf, valueAt: (index) => index };
  }
  if (!extendsType(schema)) return NO_VALUES;
  return createNumbering(schema.of, (part) => ({
    size: countValues(part) + getRaisedNumbering(part).size,
    indexOf: (value) => indexInDomain(part, value),
    valueAt: (index) => getDomainValue(part, index),
  }));
});

/** Null has index 0. The other values are created one at a time, and are then remembered. */
const getLazyNumbering = memoizeByObject((schema: ScalarSchema): Numbering => {
  const present = createNumbering(schema.of!, (part) => ({
    size: countValues(part),
    indexOf: (value) => indexInList(part, value),
    valueAt: (index) => getDomainValue(part, index),
  }));
  const values = new Map<number, unknown>([[0, null]]);
  const indexes = new Map<unknown, number>([[null, 0]]);
  return {
    size: present.size + 1,
    indexOf: (value) => {
      const known = indexes.get(value);
      if (known !== undefined) return known;
      const index = present.indexOf(value);
      return index < 0 ? -1 : index + 1;
    },
    valueAt: (index) => {
      const known = values.get(index);
      if (known !== undefined || index > present.size) return known;
      const value = present.valueAt(index - 1);
      markAsDomainValue(value);
      values.set(index, value);
      indexes.set(value, index);
      return value;
    },
  };
});
