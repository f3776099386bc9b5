import { immerable } from "immer";
import { createStrictPrototype, declareFields } from "../../../specs/language/strict.ts";
import { formatScalar, formatSchema } from "../schema/format.ts";
import { memoizeByObject } from "../schema/memoize.ts";
import { isDense, type ScalarSchema } from "../schema/schema.ts";
import {
  describeUnknownField,
  describeUnknownKey,
  PATH_FORMATTERS,
  StateReadError,
} from "./read-errors.ts";

/**
 * A state as plain values, frozen: records are objects, maps arrays or objects (schema.ts, `isDense`), lists arrays, sets and
 * networks the collections of collections.ts, elements frozen values.
 */
export type PlainState = Readonly<Record<string, unknown>>;

/** A record of the state. Its class tells one that was edited in place from an object that was put there instead. */
class PlainRecord {
  static readonly [immerable] = true;
}

const rejectUnknownField = (name: string, of: object): never => {
  throw new StateReadError(of, describeUnknownField(name, Object.keys(of)));
};
Object.setPrototypeOf(
  PlainRecord.prototype,
  createStrictPrototype(Object.prototype, rejectUnknownField),
);

/** Records with the same fields share a prototype that expects them, since every step copies some records field by field. */
const recordPrototypes = new Map<string, object>();

const getRecordPrototype = (names: readonly string[]): object => {
  const key = JSON.stringify(names.toSorted());
  const known = recordPrototypes.get(key);
  if (known) return known;
  const prototype: object = Object.create(PlainRecord.prototype);
  declareFields(prototype, names);
  PATH_FORMATTERS.set(prototype, (path, name) => (path ? `${path}.${name}` : name));
  recordPrototypes.set(key, prototype);
  return prototype;
};

/** A frozen record of the state, with these fields in declared order. */
export const createPlainRecord = (
  fields: Readonly<Record<string, unknown>>,
): Readonly<Record<string, unknown>> =>
  Object.freeze(Object.assign(Object.create(getRecordPrototype(Object.keys(fields))), fields));

/** Objects of another prototype than their own are draftable only when they say so. */
const DRAFTABLE = { [immerable]: true };

const mapPrototypes = new Map<string, object>();

const getMapPrototype = memoizeByObject((keys: ScalarSchema): object => {
  const names = new Map(keys.values.map((key) => [String(key), formatScalar(keys, key)]));
  // isDeepStrictEqual compares prototypes, so maps over equal domains share one.
  const signature = JSON.stringify([formatSchema(keys), [...names]]);
  const known = mapPrototypes.get(signature);
  if (known) return known;
  const prototype = createStrictPrototype(
    isDense(keys) ? Array.prototype : DRAFTABLE,
    (name, map) => {
      // A draft may have deleted it, to set it anew.
      if (names.has(name)) return undefined;
      throw new StateReadError(map, describeUnknownKey(keys, name));
    },
  );
  if (!isDense(keys)) declareFields(prototype, [...names.keys()]);
  PATH_FORMATTERS.set(prototype, (path, name) => `${path}[${names.get(name)}]`);
  mapPrototypes.set(signature, prototype);
  return prototype;
});

/** A frozen map of the state, with these values in the order of its keys. */
export const createPlainMap = (keys: ScalarSchema, values: readonly unknown[]): unknown => {
  if (isDense(keys))
    return Object.freeze(Object.setPrototypeOf([...values], getMapPrototype(keys)));
  const map = Object.create(getMapPrototype(keys));
  for (let i = 0; i < values.length; i++) map[keys.values[i] as string] = values[i];
  return Object.freeze(map);
};
