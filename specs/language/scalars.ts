import { listAllValues } from "./all-values.ts";
import { createDomain, type Domain, formatTypeName } from "./domain.ts";
import { SpecError } from "./spec-error.ts";
import type { ValueType } from "./type.ts";

/** One of these words: `oneOf("idle", "waiting", "holding")`. */
export const oneOf = <const V extends string>(...values: V[]): Domain<V> => {
  if (!values.every((value) => typeof value === "string"))
    throw new SpecError(
      `oneOf takes words: oneOf("a", "b"). For whole numbers use range(0, 3), for true and false use boolean`,
    );
  if (new Set(values).size !== values.length) throw new SpecError(`oneOf(${values.join(", ")}): a word is repeated`);
  return createDomain("oneOf", `oneOf(${values.join(", ")})`, values, {});
};

/** The integers from `least` to `greatest`, both included. Beyond them is an error, never a silent wrap. */
export const range = (least: number, greatest: number): Domain<number> => {
  if (!Number.isSafeInteger(least) || !Number.isSafeInteger(greatest) || greatest < least - 1 || greatest - least > 1_000_000) {
    throw new SpecError(`range(${least}, ${greatest}): expected two integers, the smaller first, at most a million apart`);
  }
  const values = Array.from({ length: greatest - least + 1 }, (_, i) => least + i);
  return createDomain("range", `range(${least}, ${greatest})`, values, { least, greatest });
};

/** `true` or `false`. */
export const boolean: Domain<boolean> = createDomain("boolean", "boolean", [false, true], {});

const MAX_OPTIONAL_VALUES = 65_536;

/**
 * A value or `null`: `votedFor: optional(Node)`, `at: optional(record({ node: Node, term: Term }))`. Assign a record as a whole:
 * `s.at = { node, term }`.
 */
export const optional = <V>(of: ValueType<V>): Domain<V | null> => {
  const title = `optional(${formatTypeName(of)})`;
  const values = listOptionalValues(of, title);
  const nameOf = (of as Partial<Domain<V>>).nameOf ?? JSON.stringify;
  return createDomain<V | null, object>("optional", title, [null, ...values], {
    of,
    nameOf: (value: V | null) => (value === null ? "null" : nameOf(value)),
  });
};

const listOptionalValues = <V>(of: ValueType<V>, title: string): readonly V[] => {
  const { values } = (of ?? {}) as Partial<Domain<V>>;
  if (Array.isArray(values)) return values;
  try {
    return listAllValues(of, MAX_OPTIONAL_VALUES) as V[];
  } catch (error) {
    throw error instanceof SpecError ? new SpecError(`${title}: ${error.message}`) : error;
  }
};
