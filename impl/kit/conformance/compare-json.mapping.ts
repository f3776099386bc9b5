// Finds where a value of an implementation differs from the one that a spec or a model expects.
import type { Mismatch } from "../../../specs/language/index.ts";

/** Reports the first part in which two JSON values differ. The order of keys does not matter. */
export const compareAsJson = (
  field: string,
  implementation: unknown,
  spec: unknown,
): Mismatch[] => {
  const difference = findDifference(implementation, spec);
  return difference ? [{ ...difference, field: field + difference.field }] : [];
};

/** Like `compareAsJson`. The field of the result is the path within the two values. */
export const findDifference = (implementation: unknown, spec: unknown): Mismatch | undefined => {
  if (implementation === spec) return undefined;
  if (areEqualLists(implementation, spec)) return undefined;
  if (!isObject(implementation) || !isObject(spec))
    return JSON.stringify(implementation) === JSON.stringify(spec)
      ? undefined
      : { field: "", implementation, spec: spec ?? null };
  for (const key in spec) {
    if (implementation[key] === spec[key]) continue;
    const difference = findDifference(implementation[key], spec[key]);
    if (difference) return { ...difference, field: `.${key}${difference.field}` };
  }
  for (const key in implementation)
    if (implementation[key] !== undefined && !Object.hasOwn(spec, key))
      return { field: `.${key}`, implementation: implementation[key], spec: null };
  return undefined;
};

/** Saves printing both lists as JSON, which is slow. */
const areEqualLists = (one: unknown, other: unknown): boolean =>
  Array.isArray(one) &&
  Array.isArray(other) &&
  one.length === other.length &&
  one.every((item, i) => findDifference(item, other[i]) === undefined);

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null && !Array.isArray(value);
