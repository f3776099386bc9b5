import { suggestion } from "../../../specs/language/nearest.ts";
import type { Untyped } from "../definition/model.ts";
import { indexInDomain } from "../definition/positions.ts";
import { isScalar, type Schema } from "../definition/schema.ts";
import { matchesSchema } from "./fits.ts";
import { formatSchema, formatUnknown } from "./show.ts";

/** Where inside a value it leaves its schema, what stands there, and what may. */
export interface TypeMismatch {
  /** Behind the value's own name: `.term`, `[2].term`, or nothing. */
  readonly path: string;
  readonly found: string;
  readonly allowed: string;
  readonly schema: Schema;
  /** What no bound would mend. */
  readonly problem?: string;
}

/** The first place at which the value is not one of the schema's, or undefined. */
export const findTypeMismatch = (schema: Schema, value: unknown): TypeMismatch | undefined =>
  matchesSchema(schema, value) ? undefined : locateMismatch(schema, value, "");

const locateMismatch = (schema: Schema, value: Untyped, path: string): TypeMismatch | undefined => {
  const here = (found = formatUnknown(value)): TypeMismatch => ({
    path,
    found,
    allowed: formatSchema(schema),
    schema,
  });
  if (isScalar(schema)) return indexInDomain(schema, value) < 0 ? here() : undefined;
  switch (schema.kind) {
    case "tuple":
      if (!Array.isArray(value) || value.length !== schema.items.length) return here();
      return findFirst(schema.items, (item, i) => locateMismatch(item, value[i], `${path}[${i}]`));
    case "list":
      if (!Array.isArray(value)) return here();
      if (value.length > schema.atMost) return here(`a list of ${value.length}`);
      return findFirst(Array.from(value), (item, i) =>
        locateMismatch(schema.of, item, `${path}[${i}]`),
      );
    case "record":
    case "ghost":
      return typeof value === "object" && value !== null
        ? locateInFields(schema.fields, value, path)
        : here();
    case "variants":
      if (typeof value !== "object" || value === null) return here();
      if (!Object.hasOwn(schema.shapes, value.type)) {
        const names = Object.keys(schema.shapes);
        const wrong = `there is no such type; ${suggestion(String(value.type), names, "types")}`;
        return { ...here(`of type ${formatUnknown(value.type)}`), problem: wrong };
      }
      return locateInFields(schema.shapes[value.type], value, path || value.type);
    default:
      return here(`a ${schema.kind}, which changes in place`);
  }
};

const locateInFields = (
  fields: Readonly<Record<string, Schema>>,
  value: Untyped,
  path: string,
): TypeMismatch | undefined =>
  findFirst(Object.keys(fields), (name) => {
    const found = locateMismatch(fields[name], value[name], `${path}.${name}`);
    if (found === undefined || Object.hasOwn(value, name)) return found;
    const missing = Object.keys(fields).filter((each) => !Object.hasOwn(value, each));
    return {
      ...found,
      problem: `${path.replace(/^\./, "") || "it"} needs ${missing.join(", ")}: give every field.`,
    };
  });

const findFirst = <T>(
  items: readonly T[],
  misfitOf: (item: T, i: number) => TypeMismatch | undefined,
): TypeMismatch | undefined => {
  for (let i = 0; i < items.length; i++) {
    const found = misfitOf(items[i], i);
    if (found) return found;
  }
  return undefined;
};
