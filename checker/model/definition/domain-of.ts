import { allValues } from "../../../specs/language/all-values.ts";
import { isInterned } from "../../../specs/language/intern.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import type { ValueType } from "../../../specs/language/type.ts";
import { showAny } from "../semantics/show.ts";
import type { Loose } from "./model.ts";
import { oncePer } from "./once-per.ts";
import { isScalar, type ScalarSchema, type Schema } from "./schema.ts";
import { sizeOf } from "./size-of.ts";
import { validateSchema } from "./validate-schema.ts";

/** What a parameter ranges over, with its values in the order in which they are tried. */
export interface DomainValues {
  readonly domain: Schema;
  readonly values: readonly unknown[];
}

const MOST = 100_000;
const COMPOSITE: readonly unknown[] = ["tuple", "list", "record", "variants"];

/** What was given to a parameter as its domain: a domain, a type whose values are enumerated, or an array of values. */
export const domainOf = (place: string, given: Loose): DomainValues | undefined => {
  if (typeof given !== "object" || given === null) return undefined;
  if (Array.isArray(given)) {
    const domain = listed(place, given);
    domain.values.forEach(frozen);
    return domain;
  }
  if (isScalar(given))
    return Array.isArray(given.values) ? { domain: given, values: given.values } : undefined;
  if (!COMPOSITE.includes(given.kind)) return undefined;
  validateSchema(given, place);
  const size = sizeOf(given);
  if (size > MOST)
    throw new SpecError(
      `${place} has ${size > 1e15 ? "too many" : size.toLocaleString("en")} values to try each, at most ${MOST.toLocaleString("en")} are allowed. Let the state offer them: { of: a domain, from: (s) => ... }.`,
    );
  return { domain: given, values: enumerated(given) };
};

/** The distinct values of an array, not frozen yet. */
export const listed = (place: string, given: readonly unknown[]): DomainValues => {
  const odd = given.findIndex((value) => !isPlain(value));
  if (odd >= 0)
    throw new SpecError(
      `${place}: value ${odd} of the array is ${showAny(given[odd])}. Give strings, numbers, booleans, null, and arrays or objects of these.`,
    );
  const values = [...new Map(given.map((value) => [JSON.stringify(value), value])).values()];
  const domain: ScalarSchema = { kind: "listed", title: `one of ${showAny(values)}`, values };
  return { domain, values };
};

const isPlain = (value: unknown): boolean => {
  if (value === null || typeof value === "string" || typeof value === "boolean") return true;
  if (isInterned(value)) return true;
  if (typeof value === "number") return Number.isFinite(value);
  if (Array.isArray(value)) return value.every(isPlain);
  return (
    typeof value === "object" &&
    Object.getPrototypeOf(value) === Object.prototype &&
    Object.values(value).every(isPlain)
  );
};

/** The author's own objects: a spec may compare them by identity. See listed-arguments.ts for those that are interned. */
const frozen = (value: unknown): unknown => {
  if (typeof value === "object" && value !== null)
    Object.values(Object.freeze(value)).forEach(frozen);
  return value;
};

/** All values of a type, in declared order. */
const enumerated = oncePer((schema: Schema): readonly unknown[] =>
  allValues(schema as ValueType<unknown>, MOST),
);
