import { immerable } from "immer";
import { createStrictPrototype, declareFields } from "../../../specs/language/strict.ts";
import { memoizeByObject } from "../definition/once-per.ts";
import { isDense, type ScalarSchema } from "../definition/schema.ts";
import { describeUnknownKey, PATH_FORMATTERS, StateReadError } from "./misread.ts";
import { formatScalar, formatSchema } from "./show.ts";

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
