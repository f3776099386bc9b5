import { listAllValues } from "../../../specs/language/domain.ts";
import { isInterned } from "../../../specs/language/intern.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import type { ValueType } from "../../../specs/language/type.ts";
import { formatUnknown } from "../schema/format.ts";
import { memoizeByObject } from "../schema/memoize.ts";
import {
  countValues,
  isScalar,
  type ScalarSchema,
  type Schema,
  type Untyped,
} from "../schema/schema.ts";
import { validateSchema } from "../schema/validate-schema.ts";
import type { Arguments } from "./model.ts";

/** What a parameter ranges over, with its values in the order in which they are tried. */
export interface DomainValues {
  readonly domain: Schema;
  readonly values: readonly unknown[];
}

const MAX_DOMAIN_SIZE = 100_000;
const COMPOSITE_KINDS: readonly unknown[] = ["tuple", "list", "record", "variants"];

/** What was given to a parameter as its domain: a domain, a type whose values are enumerated, or an array of values. */
export const resolveDomain = (place: string, given: Untyped): DomainValues | undefined => {
  if (typeof given !== "object" || given === null) return undefined;
  if (Array.isArray(given)) {
    const domain = createListedDomain(place, given);
    domain.values.forEach(freezeDeeply);
    return domain;
  }
  if (isScalar(given))
    return Array.isArray(given.values) ? { domain: given, values: given.values } : undefined;
  if (!COMPOSITE_KINDS.includes(given.kind)) return undefined;
  validateSchema(given, place);
  const size = countValues(given);
  if (size > MAX_DOMAIN_SIZE)
    throw new SpecError(
      `${place} has ${size > 1e15 ? "too many" : size.toLocaleString("en")} values to try each, at most ${MAX_DOMAIN_SIZE.toLocaleString("en")} are allowed. Let the state offer them: { of: a domain, from: (s) => ... }.`,
    );
  return { domain: given, values: enumerateType(given) };
};

/** The distinct values of an array, not frozen yet. */
export const createListedDomain = (place: string, given: readonly unknown[]): DomainValues => {
  const odd = given.findIndex((value) => !isJsonValue(value));
  if (odd >= 0)
    throw new SpecError(
      `${place}: value ${odd} of the array is ${formatUnknown(given[odd])}. Give strings, numbers, booleans, null, and arrays or objects of these.`,
    );
  const values = [...new Map(given.map((value) => [JSON.stringify(value), value])).values()];
  const domain: ScalarSchema = { kind: "listed", title: `one of ${formatUnknown(values)}`, values };
  return { domain, values };
};

const isJsonValue = (value: unknown): boolean => {
  if (value === null || typeof value === "string" || typeof value === "boolean") return true;
  if (isInterned(value)) return true;
  if (typeof value === "number") return Number.isFinite(value);
  if (Array.isArray(value)) return value.every(isJsonValue);
  return (
    typeof value === "object" &&
    Object.getPrototypeOf(value) === Object.prototype &&
    Object.values(value).every(isJsonValue)
  );
};

/** The author's own objects: a spec may compare them by identity. See listed-arguments.ts for those that are interned. */
const freezeDeeply = (value: unknown): unknown => {
  if (typeof value === "object" && value !== null)
    Object.values(Object.freeze(value)).forEach(freezeDeeply);
  return value;
};

/** All values of a type, in declared order. */
const enumerateType = memoizeByObject((schema: Schema): readonly unknown[] =>
  listAllValues(schema as ValueType<unknown>, MAX_DOMAIN_SIZE),
);

/** Every choice of parameters that range over domains, in declared order. */
export const listArgumentChoices = (place: string, params: Untyped): readonly Arguments[] => {
  let rows: Arguments[] = [{}];
  for (const [name, given] of Object.entries<Untyped>(params)) {
    const domain = resolveDomain(`${place}: parameter ${name}`, given);
    if (domain === undefined)
      throw new SpecError(
        `${place}: parameter ${name} has no domain. Give it one: ids, range, oneOf, boolean, subsets or an array of values.`,
      );
    rows = rows.flatMap((row) => domain.values.map((value) => ({ ...row, [name]: value })));
  }
  return rows.map((row) => Object.freeze(row));
};
